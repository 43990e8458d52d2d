package io.trireme.store.ratis.transport;

import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.core.ByteReader;
import io.trireme.store.core.ByteWriter;

import java.util.Optional;

/**
 * The cluster versions that a member's build supports, as it reports them to its peers.
 *
 * @param settled whether it has run for as long as its configuration demands before the version is
 *     raised automatically
 * @param founder whether it founded the cluster with a build of the same {@code newest} version
 * @param trial whether it may still return to an older build by itself
 */
public record MemberVersion(
        ClusterVersion oldest,
        ClusterVersion newest,
        boolean settled,
        boolean founder,
        boolean trial) {
    /** Why this member cannot run in a cluster of that version; empty if it can. */
    public Optional<String> findMismatch(ClusterVersion cluster) {
        if (!newest.isAtLeast(cluster)) {
            return Optional.of(
                    "too old: it supports cluster versions up to %s, and the cluster has version %s; upgrade it first"
                            .formatted(newest, cluster));
        }
        if (!cluster.isAtLeast(oldest)) {
            return Optional.of(
                    "too new: it needs cluster version %s or later, and the cluster has version %s; upgrade the cluster first"
                            .formatted(oldest, cluster));
        }
        return Optional.empty();
    }

    byte[] encode() {
        return new ByteWriter(32)
                .writeLong(oldest.value())
                .writeLong(newest.value())
                .writeByte(settled ? 1 : 0)
                .writeByte(founder ? 1 : 0)
                .writeByte(trial ? 1 : 0)
                .toBytes()
                .array();
    }

    /** Ignores trailing bytes, so that later builds can append fields. */
    static MemberVersion decode(byte[] bytes) {
        var in = new ByteReader(Bytes.wrap(bytes));
        return new MemberVersion(
                new ClusterVersion(Math.toIntExact(in.readLong())),
                new ClusterVersion(Math.toIntExact(in.readLong())),
                in.readByte() != 0,
                in.readByte() != 0,
                in.readByte() != 0);
    }
}
