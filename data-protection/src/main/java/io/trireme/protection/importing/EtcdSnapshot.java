package io.trireme.protection.importing;

import io.trireme.protection.importing.BoltFile.Extent;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.etcd.KeyDownload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The keys in etcd's database. Its bucket {@code key} holds every version since the last compaction
 * under its revision: 8 bytes, {@code _}, 8 bytes, and {@code t} for a deletion.
 */
final class EtcdSnapshot {
    private static final int REVISION_BYTES = 17;

    private final BoltFile file;
    private final SortedEntries latest;
    private long revision = 1;

    private EtcdSnapshot(BoltFile file, Path work) {
        this.file = file;
        this.latest = new SortedEntries(work, SortedEntries.RUN_BYTES);
    }

    /** Passes on each key that exists, in key order, and returns etcd's revision. */
    static Revision forEach(BoltFile file, Path work, Consumer<KeyValue> action)
            throws IOException {
        var snapshot = new EtcdSnapshot(file, work);
        file.forEach("meta", snapshot::readCompaction);
        file.forEach("key", snapshot::index);
        snapshot.latest.forEach(entry -> snapshot.findValue(entry).ifPresent(action));
        return new Revision(snapshot.revision);
    }

    /** A compaction may have removed the last revision, if that was a deletion. */
    private void readCompaction(Bytes key, Extent value) throws IOException {
        if (key.toUtf8().endsWith("CompactRev")) {
            var _ = observe(file.read(value), value);
        }
    }

    private long observe(byte[] encoded, Extent place) {
        file.require(encoded.length >= REVISION_BYTES && encoded[8] == '_', place.position());
        long main = ByteBuffer.wrap(encoded).getLong();
        file.require(main >= 0 && main < Long.MAX_VALUE / 4, place.position());
        revision = Math.max(revision, main);
        return main;
    }

    /** Records where a key's value is; an empty value stands for a deletion. */
    private void index(Bytes key, Extent place) throws IOException {
        long main = observe(key.array(), place);
        KeyValue entry = read(place);
        // `etcdutl snapshot restore --bump-revision` writes a revision without a key.
        if (entry.key().isEmpty()) {
            file.require(place.length() == 0, place.position());
            return;
        }
        Bytes pointer = Bytes.EMPTY;
        if (key.sizeBytes() == REVISION_BYTES) {
            long created = entry.created().value();
            file.require(
                    entry.modified().value() == main
                            && created > 0
                            && created <= main
                            && entry.version() > 0,
                    place.position());
            var buffer = ByteBuffer.allocate(2 * Long.BYTES);
            pointer = Bytes.wrap(buffer.putLong(place.position()).putLong(place.length()).array());
        }
        latest.add(new KeyValue(entry.key(), pointer, Revision.ZERO, Revision.ZERO, 0));
    }

    private Optional<KeyValue> findValue(KeyValue indexed) {
        if (indexed.value().isEmpty()) {
            return Optional.empty();
        }
        var pointer = ByteBuffer.wrap(indexed.value().array());
        try {
            return Optional.of(read(new Extent(pointer.getLong(), pointer.getLong())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private KeyValue read(Extent place) throws IOException {
        Optional<KeyValue> entry = KeyDownload.parse(file.read(place));
        file.require(entry.isPresent(), place.position());
        return entry.orElseThrow();
    }
}
