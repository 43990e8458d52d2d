package io.trireme.store.etcd;

import com.google.protobuf.ByteString;

import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.LeaseId;
import io.trireme.store.RangeOptions;
import io.trireme.store.RangeRequest;
import io.trireme.store.RevisionBounds;
import io.trireme.store.Sort;

/**
 * A lock or an election. Each session that wants it has a key under its name, {@code NAME/LEASE};
 * the key that was created first holds it. Those of etcd's clients that do the same by themselves,
 * such as {@code etcdctl lock}, stand in the same line.
 *
 * @param prefix of the keys
 */
record EtcdMutex(Kind kind, ByteString prefix) {
    /** Selects the key that holds the contest. */
    static final RangeOptions HOLDER =
            RangeOptions.ALL.sorted(new Sort(Sort.Target.CREATED, false)).withLimit(1);

    private static final ByteString SLASH = ByteString.copyFromUtf8("/");
    private static final int HEX = 16;

    /** What is won. */
    enum Kind {
        LOCK,
        ELECTION
    }

    /** Refuses an empty name, unlike etcd: every key that begins with a slash would be in line. */
    static EtcdMutex of(Kind kind, ByteString name) {
        RequestChecks.requireKey(name);
        return new EtcdMutex(kind, name.concat(SLASH));
    }

    KeyRange keys() {
        return KeyRange.prefix(KeyValues.bytes(prefix));
    }

    /** Reads the key that holds the contest. */
    RangeRequest holder() {
        return new RangeRequest(keys(), HOLDER, Consistency.LINEARIZABLE);
    }

    /** The key of a session, with the sign that Go puts before a negative number. */
    Bytes key(LeaseId lease) {
        return KeyValues.bytes(
                prefix.concat(ByteString.copyFromUtf8(Long.toString(lease.value(), HEX))));
    }

    /** Selects the key that stands right before one. */
    static RangeOptions before(ContestKey key) {
        return RangeOptions.ALL
                .with(RangeOptions.Detail.KEYS)
                .sorted(new Sort(Sort.Target.CREATED, true))
                .bounded(new RevisionBounds(0, key.created() - 1), RevisionBounds.NONE)
                .withLimit(1);
    }
}
