package io.trireme.store.ratis.rpc;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.log.StoreLog;
import io.trireme.store.ratis.rpc.AppendSchedule.Send;
import io.trireme.store.ratis.statemachine.StoreStateMachine;
import io.trireme.store.ratis.transport.Calls;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Brings a leader's log to one follower, as {@link AppendSchedule} says. While the follower keeps
 * up, the thread that makes a message due sends it, and the thread that reads a response processes
 * it. The appender's own thread sends the rest: timed heartbeats, retries and old entries. A
 * snapshot takes the place of one message with entries and has a thread of its own, so heartbeats
 * go on beside it.
 *
 * <p>The follower's next index moves with answers alone, so a failure leaves nothing to undo.
 */
final class StoreLogAppender extends LogAppenderBase {
    private static final Logger LOG = LoggerFactory.getLogger(StoreLogAppender.class);
    private static final int HEARTBEATS_PER_ELECTION_TIMEOUT = 4;

    /** For what a follower writes to its disk; entries are given up sooner if a heartbeat fails. */
    private static final Duration WRITE_LIMIT = Duration.ofSeconds(30);

    private static final Duration CHECKPOINT_LIMIT = Duration.ofSeconds(10);

    /** Each message has its own connection, so a small one would overtake a larger one. */
    private static final int PIPELINED_BYTES_MAX = 64 << 10;

    private final RpcParts parts;
    private final SnapshotTransfer transfer;
    private final Semaphore wakeups = new Semaphore(0);

    /** Its monitor also guards changes of the follower's next index. */
    private final AppendSchedule schedule;

    private final Set<CompletableFuture<?>> entriesUnderWay = ConcurrentHashMap.newKeySet();

    /** Whether the follower has this history. After a failure it may be another process. */
    private volatile boolean compared;

    /**
     * A message under way, without its entries.
     *
     * @param ahead whether it has left before the response to earlier entries
     */
    private record Sent(
            Send kind, boolean ahead, long previousIndex, long firstIndex, Timestamp at) {
        static Sent of(Send kind, boolean ahead, AppendEntriesRequestProto request) {
            return new Sent(
                    kind,
                    ahead,
                    request.hasPreviousLog()
                            ? request.getPreviousLog().getIndex()
                            : RaftLog.INVALID_LOG_INDEX,
                    request.getEntriesCount() > 0
                            ? request.getEntries(0).getIndex()
                            : RaftLog.INVALID_LOG_INDEX,
                    Timestamp.currentTime());
        }
    }

    StoreLogAppender(
            RaftServer.Division division,
            LeaderState leader,
            FollowerInfo follower,
            RpcParts parts) {
        super(division, leader, follower);
        this.parts = parts;
        this.transfer =
                new SnapshotTransfer(
                        this, division.getInfo().getCurrentTerm(), parts.peers(), WRITE_LIMIT);
        this.schedule =
                new AppendSchedule(
                        parts.config().timeouts().electionTimeoutMin().toNanos()
                                / HEARTBEATS_PER_ELECTION_TIMEOUT,
                        parts.monitor()::pipelineDepth,
                        System.nanoTime());
    }

    @Override
    public void run() throws InterruptedException {
        while (isRunning()) {
            wakeups.drainPermits();
            long now = System.nanoTime();
            if (!sendDue(getRaftLog().getNextIndex(), now)
                    && !wakeups.tryAcquire(restNanos(now), NANOSECONDS)) {
                getLeaderState().checkHealth(getFollower());
            }
        }
    }

    private long restNanos(long now) {
        synchronized (schedule) {
            return schedule.restNanos(now);
        }
    }

    /** Any thread may call this: the schedule gives each message to one of them. */
    private boolean sendDue(long logEnd, long now) {
        Optional<Send> due;
        OptionalLong ahead;
        synchronized (schedule) {
            due = schedule.due(getFollower().getNextIndex(), logEnd, now);
            ahead = schedule.findAhead();
            due.ifPresent(kind -> schedule.sent(kind, now));
        }
        due.ifPresent(kind -> send(kind, kind == Send.ENTRIES ? ahead : OptionalLong.empty()));
        return due.isPresent();
    }

    private void send(Send kind, OptionalLong ahead) {
        try {
            if (kind == Send.ENTRIES
                    && ahead.isEmpty()
                    && (!compared || shouldInstallSnapshot() != null)) {
                Thread.ofPlatform()
                        .daemon()
                        .name("store-catch-up-" + getFollowerId())
                        .start(this::compareAndSend);
            } else {
                append(kind, ahead);
            }
        } catch (IOException | RuntimeException | Error e) {
            // Ratis would make another appender, and take its follower for a new member. On another
            // thread, the message would count as under way for ever.
            notSent(kind, e);
        }
    }

    /**
     * Equal terms and indexes prove nothing once a majority was reverted, and a snapshot checks
     * none.
     */
    private void compareAndSend() {
        try {
            compared =
                    parts.histories()
                            .requireSame(
                                    parts.peers(),
                                    getFollowerId().toString(),
                                    getFollower().getPeer().getAddress(),
                                    parts.config().timeouts().attempt());
        } catch (IOException | RuntimeException | Error e) {
            failed(Send.ENTRIES, e);
            return;
        }
        try {
            if (shouldInstallSnapshot() != null) {
                install();
            } else {
                append(Send.ENTRIES, OptionalLong.empty());
            }
        } catch (IOException | RuntimeException | Error e) {
            // An error too: the follower would otherwise never get entries again.
            notSent(Send.ENTRIES, e);
        }
    }

    private void notSent(Send kind, Throwable cause) {
        if (isRunning()) {
            LOG.atWarn()
                    .addKeyValue("peer", getFollowerId())
                    .addKeyValue("reason", cause)
                    .log("failed to send entries or a snapshot; retrying");
        }
        failed(kind, cause);
    }

    @SuppressWarnings("UndefinedEquals") // a message is known by its identity
    private void append(Send kind, OptionalLong ahead) throws IOException {
        boolean heartbeat = kind == Send.HEARTBEAT;
        AppendEntriesRequestProto request =
                request(heartbeat, ahead.orElse(getFollower().getNextIndex()));
        // Entries that were read after this member was deposed may be those of its successor.
        if (!isRunning()) {
            return;
        }
        // If it overtook another message, Ratis would forget the configuration when that one
        // arrives.
        if (ahead.isPresent()
                && request.getEntriesList().stream()
                        .anyMatch(LogEntryProto::hasConfigurationEntry)) {
            synchronized (schedule) {
                schedule.withdrawn();
            }
            wakeups.release();
            return;
        }
        var sent = Sent.of(kind, ahead.isPresent(), request);
        getFollower().updateLastRpcSendTime(heartbeat);
        var answer =
                parts.peers()
                        .begin(
                                getFollower().getPeer().getAddress(),
                                Calls.APPEND_ENTRIES,
                                request,
                                heartbeat
                                        ? parts.config().timeouts().electionTimeoutMax()
                                        : WRITE_LIMIT);
        if (!heartbeat) {
            entriesUnderWay.add(answer);
            pipelineBehind(request);
        }
        var _ =
                answer.whenComplete((reply, failure) -> {
                    entriesUnderWay.remove(answer);
                    ended(sent, reply, failure);
                });
    }

    private void pipelineBehind(AppendEntriesRequestProto request) {
        if (compared && request.getSerializedSize() <= PIPELINED_BYTES_MAX) {
            synchronized (schedule) {
                schedule.mayContinueAt(request.getEntriesList().getLast().getIndex() + 1);
            }
            wakeIfDue(getRaftLog().getNextIndex());
        }
    }

    private AppendEntriesRequestProto request(boolean heartbeat, long next) throws IOException {
        TermIndex previous = getPrevious(next);
        List<LogEntryProto> entries = List.of();
        if (!heartbeat) {
            // Only at the start, or behind a snapshot that it was sent, is there nothing to
            // compare.
            if (previous == null && next > 0 && next != getFollower().getSnapshotIndex() + 1) {
                throw new IOException("the log has no entry before " + next);
            }
            entries =
                    EntryBatch.read(
                            getRaftLog()::get, next, parts.config().limits().entryBytesMax());
        }
        return getLeaderState()
                .newAppendEntriesRequestProto(
                        getFollower(), entries, previous, CallId.getAndIncrement());
    }

    /** Ends at the next chunk when this appender stops. */
    private void install() throws IOException {
        var machine = (StoreStateMachine) getServer().getStateMachine();
        SnapshotInfo snapshot = machine.recentSnapshot(CHECKPOINT_LIMIT);
        var snapshots = (Snapshots) machine.getStateMachineStorage();
        try (var _ = snapshots.retain(snapshot.getTermIndex())) {
            transfer.send(snapshot);
        }
        synchronized (schedule) {
            getFollower().setSnapshotIndex(snapshot.getIndex());
            getFollower().setAttemptedToInstallSnapshot();
            schedule.accepted(Send.ENTRIES);
        }
        wakeups.release();
    }

    private void ended(Sent sent, AppendEntriesReplyProto reply, Throwable failure) {
        try {
            if (failure != null) {
                failed(sent.kind(), failure);
            } else if (isRunning()) {
                answered(sent, reply);
            }
        } catch (RuntimeException e) {
            LOG.atLevel(isRunning() ? Level.ERROR : Level.DEBUG)
                    .addKeyValue("peer", getFollowerId())
                    .setCause(e)
                    .log("failed to process a response");
        }
    }

    private void answered(Sent sent, AppendEntriesReplyProto reply) {
        getFollower().updateLastRpcResponseTime();
        getFollower().updateLastRespondedAppendEntriesSendTime(sent.at());
        switch (reply.getResult()) {
            case SUCCESS -> accepted(sent, reply);
            case INCONSISTENCY -> rejected(sent, reply.getNextIndex());
            case NOT_LEADER, UNRECOGNIZED -> {
                failed(sent.kind(), new IOException("the peer is in term " + reply.getTerm()));
                onFollowerTerm(reply.getTerm());
            }
        }
        if (sent.kind() == Send.HEARTBEAT) {
            transfer.heartbeatAnswered();
            parts.metrics()
                    .heartbeatAnswered(
                            getFollowerId().toString(),
                            sent.at().elapsedTime().toLong(NANOSECONDS));
        }
        getLeaderState().onAppendEntriesReply(this, reply);
    }

    private void accepted(Sent sent, AppendEntriesReplyProto reply) {
        FollowerInfo follower = getFollower();
        // What a heartbeat finds may not be flushed, so it counts only where that decides nothing.
        long matched =
                sent.kind() == Send.ENTRIES
                        ? reply.getMatchIndex()
                        : Math.min(sent.previousIndex(), reply.getFollowerCommit());
        synchronized (schedule) {
            if (sent.kind() == Send.ENTRIES) {
                follower.updateNextIndex(matched + 1);
            }
            schedule.accepted(sent.kind());
        }
        Staging.endForMember(getServer(), getLeaderState(), follower);
        if (follower.updateMatchIndex(matched)) {
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
        getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
        parts.followers().answered(follower);
        notifyLogAppender();
    }

    private void rejected(Sent sent, long asked) {
        FollowerInfo follower = getFollower();
        synchronized (schedule) {
            boolean overtaken =
                    sent.ahead()
                            || (sent.kind() == Send.HEARTBEAT
                                    && (schedule.hasEntriesUnderWay()
                                            || sent.previousIndex() + 1
                                                    != follower.getNextIndex()));
            schedule.rejected(sent.kind(), System.nanoTime());
            if (!overtaken) {
                if (asked == 0 && follower.getMatchIndex() > 0) {
                    parts.followers().lost(follower);
                }
                follower.setNextIndex(
                        lacksAcknowledged(asked, follower.getMatchIndex())
                                ? asked
                                : getNextIndexForInconsistency(sent.firstIndex(), asked));
            }
        }
        wakeups.release();
    }

    private void failed(Send kind, Throwable cause) {
        compared = false;
        LOG.atDebug().addKeyValue("peer", getFollowerId()).setCause(cause).log("a message failed");
        synchronized (schedule) {
            schedule.failed(kind, System.nanoTime());
        }
        // After a partition TCP would send them again only much later than a new connection does.
        entriesUnderWay.forEach(message -> message.cancel(false));
        if (kind == Send.HEARTBEAT) {
            transfer.heartbeatFailed();
        }
        wakeups.release();
    }

    /**
     * Whether a follower asks for entries that it once acknowledged, since its disk lost them. It
     * gets them again; Ratis would go on behind them, and under load for as long as this member
     * leads. One that asks for the very first has lost everything, its votes too: it must be
     * removed and added again.
     *
     * @param asked the index from which the follower wants entries
     * @param acknowledged the highest index that it has acknowledged to this leader
     */
    static boolean lacksAcknowledged(long asked, long acknowledged) {
        return asked > 0 && asked <= acknowledged;
    }

    /** Ratis calls this for each news of any follower, four times for an entry. */
    @Override
    public void notifyLogAppender() {
        long logEnd = getRaftLog().getNextIndex();
        if (keepsUp(logEnd) && maySendOnThisThread()) {
            sendDue(logEnd, System.nanoTime());
        } else {
            wakeIfDue(logEnd);
        }
    }

    private void wakeIfDue(long logEnd) {
        boolean due;
        synchronized (schedule) {
            due = schedule.due(getFollower().getNextIndex(), logEnd, System.nanoTime()).isPresent();
        }
        if (due) {
            wakeups.release();
        }
    }

    /**
     * Whether a message can be sent without blocking. Older entries may need the disk, and the
     * response of a new member, which the sending thread may get to process, needs the monitor.
     */
    private boolean keepsUp(long logEnd) {
        FollowerInfo follower = getFollower();
        return follower.getMatchIndex() + StoreLog.CACHED_ENTRIES_MIN >= logEnd - 1
                && follower.getNextIndex() > follower.getMatchIndex()
                && !getLeaderState().isFollowerBootstrapping(follower);
    }

    /** Votes wait for the member's monitor, and an interrupt closes a virtual thread's socket. */
    private boolean maySendOnThisThread() {
        return !Thread.holdsLock(getServer()) && !Thread.currentThread().isVirtual();
    }

    @Override
    public void triggerHeartbeat() {
        synchronized (schedule) {
            schedule.wantHeartbeat();
        }
        notifyLogAppender();
    }

    @Override
    public long getCallId() {
        return CallId.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return CallId.getComparator();
    }
}
