package io.trireme.store.ratis.statemachine;

import io.trireme.common.io.Durable;
import io.trireme.store.ClusterVersion;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryReply;
import io.trireme.store.core.HistoryMarks;
import io.trireme.store.core.Invariant;
import io.trireme.store.core.LeaseRows;
import io.trireme.store.core.PendingRows;
import io.trireme.store.core.RowView;
import io.trireme.store.core.StateHead;
import io.trireme.store.core.StateTransition;
import io.trireme.store.core.VersionRow;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.MemberRecord.Mark;
import io.trireme.store.ratis.files.MemberRemovedException;
import io.trireme.store.ratis.files.ReceivedSnapshot;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.leader.Followers;
import io.trireme.store.ratis.leader.Replies;
import io.trireme.store.ratis.log.LogDirectory;
import io.trireme.store.ratis.log.LogInstallation;
import io.trireme.store.ratis.log.StoreLog;
import io.trireme.store.ratis.rows.Applied;
import io.trireme.store.ratis.rows.EntryWrite;
import io.trireme.store.ratis.rows.RocksRows;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Applies the log to the rows. Ratis' updater thread calls it, one entry after the other; what
 * entries need not wait for is left to {@link BackgroundWork}.
 */
public final class StoreStateMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(StoreStateMachine.class);

    private final String self;
    private final RocksRows rows;
    private final RisingNumber applied;
    private final LocalState state;
    private final Followers followers;
    private final Consumer<Throwable> onFault;
    private final Runnable onLeaderChange;
    private final Runnable onStop;
    private final Snapshots snapshots = new Snapshots();
    private final BackgroundWork background;
    private volatile RaftStorage storage;
    private volatile RaftServer.Division division;

    public StoreStateMachine(
            StoreConfig config,
            LocalState state,
            Followers followers,
            Runnable onLeaderChange,
            Runnable onStop,
            Consumer<Throwable> onFault) {
        this.self = config.self();
        this.rows = state.rows();
        this.applied = state.applied();
        this.state = state;
        this.followers = followers;
        this.onFault = onFault;
        this.onLeaderChange = onLeaderChange;
        this.onStop = onStop;
        this.background = BackgroundWork.open(config, state, snapshots, onFault);
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
            throws IOException {
        getLifeCycle()
                .startAndTransition(() -> {
                    super.initialize(server, group, storage);
                    this.storage = storage;
                    snapshots.init(storage);
                    recover();
                    division = server.getDivision(group);
                    LogInstallation.install(
                            division,
                            new LogDirectory(storage.getStorageDir().getCurrentDir().toPath()),
                            state.metrics());
                });
    }

    /** A checkpoint that is newer than the live rows was received just before a crash. */
    private void recover() {
        Optional<TermIndex> live = Applied.of(rows);
        Optional<Path> newest = snapshots.latestFolder();
        if (newest.isPresent()
                && live.map(entry -> entry.getIndex() < indexOf(newest.get())).orElse(true)) {
            restore(newest.get());
        } else {
            try (RowView view = rows.view()) {
                recordVersion(view);
            }
            live.ifPresent(this::advance);
        }
        background.deleteCompacted();
    }

    private static long indexOf(Path checkpoint) {
        return Snapshots.entryOf(checkpoint).getIndex();
    }

    private void restore(Path checkpoint) {
        Path fresh = state.folder().stateNew();
        Snapshots.copy(checkpoint, fresh);
        state.replaceRows(fresh);
        TermIndex entry = Applied.of(rows).orElseThrow();
        Invariant.check(
                entry.equals(Snapshots.entryOf(checkpoint)),
                "a checkpoint holds the entry that its name says");
        StateHead head;
        try (RowView view = rows.view()) {
            recordVersion(view);
            head = StateHead.read(view);
            state.leases().restart(LeaseRows.all(view));
        }
        advance(entry);
        state.comparison().restart();
        state.watches().restart(head);
        LOG.atInfo()
                .addKeyValue("entry", entry)
                .addKeyValue("revision", head.revision())
                .log("state restored from a checkpoint");
    }

    private void recordVersion(RowView view) {
        ClusterVersion version = VersionRow.read(view);
        if (!state.folder().clusterVersion().isAtLeast(version)) {
            state.folder().recordVersion(version);
            LOG.atInfo().addKeyValue("version", version).log("cluster version raised");
        }
    }

    private void advance(TermIndex entry) {
        setLastAppliedTermIndex(entry);
        applied.advance(entry.getIndex());
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(request.getMessage().getContent())
                .build();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext context) {
        var proto = context.getLogEntry();
        var entry = TermIndex.valueOf(proto.getTerm(), proto.getIndex());
        background.logged(proto.getStateMachineLogEntry().getLogData().size());
        if (entry.getIndex() <= applied.value()) {
            // Ratis replays from the last snapshot; the rows are further already.
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
        try {
            List<EntryReply> replies = apply(entry, proto.getStateMachineLogEntry());
            return CompletableFuture.completedFuture(new Replies(replies));
        } catch (RuntimeException | Error e) {
            // A member that failed alone must not go on: it would differ for ever.
            LOG.atError().addKeyValue("entry", entry).setCause(e).log("an entry cannot be applied");
            onFault.accept(e);
            throw e;
        }
    }

    private List<EntryReply> apply(TermIndex at, StateMachineLogEntryProto proto) {
        // First, so that followers apply the entry while the leader does.
        followers.announceCommit(at.getIndex());
        List<Entry> entries = EntryWrite.decode(proto);
        StateTransition.Result result;
        try (var write = new EntryWrite(rows)) {
            result = write.apply(entries);
            if (!state.folder().clusterVersion().isAtLeast(ClusterVersion.CURRENT)) {
                recordVersion(result.changes());
            }
            HistoryMarks.record(result, at.getTerm(), proto.getLogData().asReadOnlyByteBuffer());
            result.changes().put(Applied.ROW, Applied.encode(at));
            state.write(write, result.changes());
            for (StateTransition.LeaseChange change : result.leases()) {
                state.leases().applied(change, LeaseRows.find(result.changes(), change.id()));
            }
        }
        state.comparison().applied(result.head(), entries.size());
        state.comparison().compare(entries);
        updateLastAppliedTermIndex(at);
        state.watches().publish(result);
        applied.advance(at.getIndex());
        if (result.head().floor().value() > state.deleted().value()) {
            background.deleteCompacted();
        }
        background.applied();
        return result.replies();
    }

    /** An entry of Ratis' own (configuration, metadata): it moves the index and nothing else. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        if (index <= applied.value()) {
            return;
        }
        var entry = TermIndex.valueOf(term, index);
        try (RowView view = rows.view()) {
            var changes = new PendingRows(view);
            changes.put(Applied.ROW, Applied.encode(entry));
            state.write(changes);
        } catch (RuntimeException | Error e) {
            onFault.accept(e);
            throw e;
        }
        updateLastAppliedTermIndex(entry);
        applied.advance(index);
        followers.announceCommit(index);
    }

    /** Ratis calls this for each leader that it did not know before, this member too. */
    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        state.metrics().leaderChanged();
        onLeaderChange.run();
    }

    @Override
    public void notifyConfigurationChanged(
            long term, long index, RaftConfigurationProto configuration) {
        try {
            // Ratis has just stored the members by a rename.
            Durable.sync(storage.getStorageDir().getCurrentDir().toPath());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot sync the list of members", e);
        }
        onLeaderChange.run();
    }

    /** Also called by Ratis when the others no longer count this member, which then stops. */
    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean wholeServer) {
        if (wholeServer) {
            return;
        }
        var removed =
                new MemberRemovedException(
                        "member " + self + " was removed from the cluster by the others");
        state.folder().mark(Mark.REMOVED, removed.getMessage());
        onFault.accept(removed);
    }

    @Override
    public void notifyLeaderReady() {
        onLeaderChange.run();
    }

    /** The log cannot be written. */
    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
        onFault.accept(cause);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    @Override
    public SnapshotInfo getLatestSnapshot() {
        return snapshots.getLatestSnapshot();
    }

    /**
     * The last checkpoint's index; the next one is made in the background, so that applying does
     * not wait for the disk. Ratis asks again and again.
     */
    @Override
    public long takeSnapshot() {
        return background.checkpointIfDue();
    }

    /**
     * The checkpoint to send to another member. A stale one is replaced first, because files are
     * copied much faster than a new process replays the log.
     *
     * @param limit after this long the stale one is returned
     */
    public SnapshotInfo recentSnapshot(Duration limit) {
        background
                .checkpointIfStale()
                .completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        return snapshots.getLatestSnapshot();
    }

    /** Takes a checkpoint and deletes all earlier ones; false if one of those is being sent. */
    public boolean replaceCheckpoints() throws InterruptedException, ExecutionException {
        return background.replaceCheckpoints().get();
    }

    /** Called when a snapshot is received whole, before Ratis purges the log. */
    @Override
    public void pause() {
        try {
            Path received = ReceivedSnapshot.checkpoint(storage);
            StoreLog.of(division).makeRoomFor(Snapshots.entryOf(received));
            ReceivedSnapshot.install(storage, received);
        } catch (IOException e) {
            var fault = new UncheckedIOException("cannot sync a received snapshot", e);
            onFault.accept(fault);
            throw fault;
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() {
        try {
            snapshots.refresh();
            var _ = snapshots.keepNewest(1);
            restore(snapshots.latestFolder().orElseThrow());
            // Its sender may not have deleted all that was compacted.
            background.deleteCompacted();
            if (getLifeCycleState() == LifeCycle.State.PAUSED) {
                getLifeCycle().transition(LifeCycle.State.STARTING);
                getLifeCycle().transition(LifeCycle.State.RUNNING);
            }
        } catch (RuntimeException | Error e) {
            LOG.atError().setCause(e).log("a received snapshot cannot be used");
            onFault.accept(e);
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        onStop.run();
        background.close();
        super.close();
    }
}
