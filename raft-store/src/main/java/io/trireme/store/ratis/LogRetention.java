package io.trireme.store.ratis;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.log.StoreLog;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * The limit in bytes on the log before the last checkpoint. Ratis keeps a number of entries there,
 * which is many gigabytes if they are large, and every start reads them all.
 */
final class LogRetention {
    private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final long PURGE_SECONDS_MAX = 30;

    private final RaftMember member;
    private final long keptBytes;

    /** The limit has been applied to the log before this index. */
    private long checkedIndex = -1;

    private LogRetention(RaftMember member, long keptBytes) {
        this.member = member;
        this.keptBytes = keptBytes;
    }

    static BackgroundLoop start(
            StoreConfig config, RaftMember member, Consumer<Throwable> onFault) {
        var retention = new LogRetention(member, config.limits().snapshotBytes() / 4);
        return MemberLoops.start(
                "store-" + config.self() + "-log-retention", INTERVAL, retention::run, onFault);
    }

    /**
     * Returns the last entry to delete, if a segment must go.
     *
     * @param segmentBytes the size of each closed segment, by its last index
     * @param firstNeeded the first entry that must stay
     */
    static Optional<Long> plan(
            NavigableMap<Long, Long> segmentBytes, long firstNeeded, long keptBytes) {
        long bytes = 0;
        for (var segment : segmentBytes.headMap(firstNeeded, false).reversed().entrySet()) {
            bytes += segment.getValue();
            if (bytes > keptBytes) {
                return Optional.of(segment.getKey());
            }
        }
        return Optional.empty();
    }

    private void run() throws InterruptedException {
        RaftServer.Division division;
        try {
            division = member.own().get();
        } catch (IOException e) {
            LOG.debug("the member is starting or stopping", e);
            return;
        }
        SnapshotInfo checkpoint = division.getStateMachine().getLatestSnapshot();
        if (checkpoint == null || checkpoint.getIndex() <= checkedIndex) {
            return;
        }
        try {
            // A follower that installs a snapshot would otherwise need the next one right after it.
            purge(division, Math.min(checkpoint.getIndex(), member.status().lowestMatchIndex()));
        } catch (IOException | ExecutionException | TimeoutException e) {
            LOG.atWarn().addKeyValue("reason", e).log("failed to purge the Raft log; will retry");
        }
    }

    private void purge(RaftServer.Division division, long firstNeeded)
            throws InterruptedException, ExecutionException, TimeoutException {
        StoreLog log = StoreLog.of(division);
        Optional<Long> expired = plan(log.closedSegmentBytes(), firstNeeded, keptBytes);
        if (expired.isPresent()) {
            var _ = log.purgeUpTo(expired.get()).get(PURGE_SECONDS_MAX, TimeUnit.SECONDS);
        }
        checkedIndex = firstNeeded;
    }
}
