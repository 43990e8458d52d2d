package io.trireme.store.core;

import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;

import java.nio.ByteBuffer;

/** The cluster version as a row. {@link ClusterVersion#INITIAL} is stored as no row at all. */
public final class VersionRow {
    private VersionRow() {}

    public static ClusterVersion read(RowView rows) {
        return rows.find(RowKeys.CLUSTER_VERSION)
                .map(value -> new ClusterVersion(ByteBuffer.wrap(value.array()).getInt()))
                .orElse(ClusterVersion.INITIAL);
    }

    /** Raises the version to at least {@code target}, and returns it. */
    static ClusterVersion raise(PendingRows rows, ClusterVersion target) {
        Invariant.check(
                ClusterVersion.CURRENT.isAtLeast(target),
                "this server supports cluster version " + target + "; upgrade it");
        ClusterVersion version = read(rows);
        if (version.isAtLeast(target)) {
            return version;
        }
        seed(rows, target);
        return target;
    }

    /** Sets the version of a state that has none yet, without reading it. */
    public static void seed(PendingRows rows, ClusterVersion version) {
        if (!version.equals(ClusterVersion.INITIAL)) {
            byte[] value = ByteBuffer.allocate(Integer.BYTES).putInt(version.value()).array();
            rows.put(RowKeys.CLUSTER_VERSION, Bytes.wrap(value));
        }
    }
}
