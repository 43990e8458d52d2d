package io.trireme.protection.archive;

import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;
import io.trireme.store.core.ByteReader;
import io.trireme.store.core.ByteWriter;

/**
 * A change as a segment holds it, with its value as stored.
 *
 * @param leaseSeconds the TTL of the entry's lease, if it has one
 */
record ArchivedChange(ChangeHistory.Change change, long leaseSeconds) {
    long revision() {
        return change.revision().value();
    }

    /** Writes all of an entry but its key. */
    static void writeEntry(ByteWriter out, KeyValue entry) {
        writeNumbers(out, entry);
        out.writeBytes(entry.value());
    }

    /** Writes what precedes an entry's value. */
    static void writeNumbers(ByteWriter out, KeyValue entry) {
        out.writeSize(entry.created().value())
                .writeSize(entry.modified().value())
                .writeSize(entry.version())
                .writeLong(entry.lease().value());
    }

    static KeyValue readEntry(ByteReader in, Bytes key) {
        var created = new Revision(in.readSize());
        var modified = new Revision(in.readSize());
        long version = in.readSize();
        var lease = new LeaseId(in.readLong());
        return new KeyValue(key, in.readBytes(), created, modified, version, lease);
    }
}
