package io.trireme.store.ratis.rpc;

import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.StoredPeers;
import io.trireme.store.ratis.transport.PeerProtocol;

import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Ratis' own settings. Its defaults do not fit a store that must not lose its leader. */
public final class RaftSettings {
    private static final int MEBI = 1 << 20;
    private static final int MESSAGE_OVERHEAD_BYTES = 64 << 10;
    private static final long SNAPSHOT_ASK_ENTRIES = 64;

    private RaftSettings() {}

    /**
     * The group that a member begins with: what it has seen agreed last, whatever it is configured
     * with; before that, the configured members, or for one that joins only itself, as a learner,
     * which neither votes nor stands for election.
     *
     * @throws DataFolderException if what it has seen agreed does not name it
     */
    public static RaftGroup group(StoreConfig config, Optional<List<RaftPeer>> stored) {
        var group =
                RaftGroup.valueOf(
                        PeerProtocol.groupId(config), stored.orElseGet(() -> firstPeers(config)));
        if (group.getPeer(RaftPeerId.valueOf(config.self())) == null) {
            throw new DataFolderException(
                    ("%s is not among the members that %s knows: it was removed, or"
                                    + " stopped while it was joining; remove it if it is still a member,"
                                    + " start it with an empty data directory and join: true, and add it"
                                    + " again")
                            .formatted(config.self(), config.dataFolder()));
        }
        return group;
    }

    private static List<RaftPeer> firstPeers(StoreConfig config) {
        if (config.joins()) {
            var self =
                    RaftPeer.newBuilder(peer(config.self(), config.peers().get(config.self())))
                            .setStartupRole(RaftPeerRole.LISTENER);
            config.clientUrl().ifPresent(self::setDataStreamAddress);
            return List.of(self.build());
        }
        return config.peers().entrySet().stream()
                .map(peer -> peer(peer.getKey(), peer.getValue()))
                .toList();
    }

    private static RaftPeer peer(String id, InetSocketAddress address) {
        return StoredPeers.peer(id, address.getHostString() + ":" + address.getPort());
    }

    public static RaftProperties properties(StoreConfig config, DataFolder folder) {
        var properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new StoreRpcType());
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.raft().toFile()));
        RaftServerConfigKeys.setStorageFreeSpaceMin(properties, SizeInBytes.valueOf(0));
        setTimes(properties, config.timeouts());
        setLog(properties, config.limits());
        setSnapshots(properties, config.limits());

        return properties;
    }

    private static void setTimes(RaftProperties properties, StoreTimeouts timeouts) {
        TimeDuration min = millis(timeouts.electionTimeoutMin().toMillis());
        TimeDuration max = millis(timeouts.electionTimeoutMax().toMillis());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(300));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(700));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, max);
        // A member that was stopped for long (a laptop's sleep, SIGSTOP) comes back by itself.
        RaftServerConfigKeys.Rpc.setSlownessTimeout(
                properties, TimeDuration.valueOf(1, TimeUnit.HOURS));
        RaftServerConfigKeys.setCloseThreshold(
                properties, TimeDuration.valueOf(365, TimeUnit.DAYS));
        // Who is taken in has just started, or is busy with its copy of a large state.
        RaftServerConfigKeys.setStagingTimeout(
                properties, millis(timeouts.request().toMillis() * 3));
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        // A leader steps down after a JVM pause of this length, even the only member. Nothing needs
        // that: reads do not rest on a lease. The value is also the wait after Ratis' own quorum
        // check fails, which StoreRpcType turns off.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                properties, TimeDuration.valueOf(1, TimeUnit.HOURS));
        // Repeated entries are known by the state itself, not by this cache.
        RaftServerConfigKeys.RetryCache.setExpiryTime(
                properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
    }

    private static void setLog(RaftProperties properties, StoreLimits limits) {
        var entry = SizeInBytes.valueOf(limits.entryBytesMax() + MESSAGE_OVERHEAD_BYTES);
        // Ratis 3.3 would chain appends, and take entries that come while others with the same
        // first index are pending for those, whatever their number and term: a follower would
        // acknowledge what it does not have, and the leader never send it again.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(8 * MEBI));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, entry);
        RaftServerConfigKeys.Write.setByteLimit(
                properties,
                SizeInBytes.valueOf(2L * StoreLimits.PIPELINE_DEPTH_MAX * entry.getSize()));
        RaftServerConfigKeys.Write.setElementLimit(properties, 1_024);
    }

    private static void setSnapshots(RaftProperties properties, StoreLimits limits) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        // The state machine says when one is due, by entries and bytes; Ratis only asks it.
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(
                properties, Math.min(SNAPSHOT_ASK_ENTRIES, limits.snapshotEntries()));
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        // A member that is a little behind still finds its entries and needs no snapshot. An entry
        // may be a group of many.
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(
                properties, limits.snapshotEntries() / 10);
        RaftServerConfigKeys.Log.setPurgeGap(
                properties, (int) Math.min(1_024, limits.snapshotEntries()));
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, true);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(
                properties, SizeInBytes.valueOf(PeerProtocol.SNAPSHOT_CHUNK_BYTES));
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
