package io.trireme.store.ratis.transport;

import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolder;

import org.apache.ratis.protocol.RaftGroupId;

/** The values on which both ends of a connection to a member must agree. */
public final class PeerProtocol {
    private static final int MEBI = 1 << 20;

    /** Each end of a transfer holds about two chunks in its heap. */
    public static final int SNAPSHOT_CHUNK_BYTES = MEBI;

    /** The largest chunk that any release sends. */
    private static final int SNAPSHOT_CHUNK_BYTES_MAX = 2 * MEBI;

    private PeerProtocol() {}

    public static RaftGroupId groupId(StoreConfig config) {
        return RaftGroupId.valueOf(DataFolder.groupId(config.clusterId()));
    }

    /** The largest message: an entry or a snapshot chunk, and its envelope. */
    public static int messageBytesMax(StoreLimits limits) {
        return Math.max(limits.entryBytesMax(), SNAPSHOT_CHUNK_BYTES_MAX) + MEBI;
    }
}
