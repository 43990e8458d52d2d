package io.trireme.store.ratis;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.store.Alarm;
import io.trireme.store.AnswerSpace;
import io.trireme.store.Backup;
import io.trireme.store.ClusterVersion;
import io.trireme.store.CompactionOutcome;
import io.trireme.store.Consistency;
import io.trireme.store.HashOutcome;
import io.trireme.store.KeyRange;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.LeaseOutcome;
import io.trireme.store.Leases;
import io.trireme.store.Members;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreActivity;
import io.trireme.store.StoreException;
import io.trireme.store.StoreHistory;
import io.trireme.store.StoreSpace;
import io.trireme.store.StoreStatus;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.VersionOutcome;
import io.trireme.store.Watch;
import io.trireme.store.auth.Auth;
import io.trireme.store.core.AlarmRows;
import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.core.Enrollments;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryReply;
import io.trireme.store.core.Invariant;
import io.trireme.store.core.LeaseRows;
import io.trireme.store.core.RecordedHistory;
import io.trireme.store.core.RowView;
import io.trireme.store.core.SpaceQuota;
import io.trireme.store.core.StateHash;
import io.trireme.store.core.StateHead;
import io.trireme.store.core.StateReader;
import io.trireme.store.health.Health;
import io.trireme.store.ratis.StartPlan.Cluster;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.Closing;
import io.trireme.store.ratis.files.DataDisk;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.DiskFullException;
import io.trireme.store.ratis.files.LastRepair;
import io.trireme.store.ratis.files.StoreMissingException;
import io.trireme.store.ratis.history.HistoryGuard;
import io.trireme.store.ratis.leader.ByThreadKind;
import io.trireme.store.ratis.leader.EntryDelivery;
import io.trireme.store.ratis.leader.LeaderHistory;
import io.trireme.store.ratis.leader.Proposer;
import io.trireme.store.ratis.leader.ReadIndex;
import io.trireme.store.ratis.membership.PeerReports;
import io.trireme.store.ratis.metrics.StoreMetrics;
import io.trireme.store.ratis.rows.AuthCache;
import io.trireme.store.ratis.rows.RocksRows;
import io.trireme.store.ratis.statemachine.LeaseClock;
import io.trireme.store.ratis.statemachine.LocalState;
import io.trireme.store.ratis.statemachine.RisingNumber;
import io.trireme.store.ratis.statemachine.StateComparison;
import io.trireme.store.ratis.statemachine.StoreStateMachine;
import io.trireme.store.watch.HealthFeed;
import io.trireme.store.watch.WatchHub;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import javax.net.ssl.SSLException;

/** One member of a store that is replicated by Raft. */
public final class RatisStore implements Store {
    private static final Logger LOG = LoggerFactory.getLogger(RatisStore.class);

    /** Up to three copies of a response are in memory while it is sent. */
    private static final long ANSWER_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    private final StoreConfig config;
    private final ServingState serving;
    private final RocksRows rows;
    private final OwnRows own;
    private final PageCounts pages = new PageCounts();
    private final WatchHub watches;
    private final StoreMetrics metrics;
    private final RisingNumber applied = new RisingNumber();
    private final RisingNumber deleted = new RisingNumber();
    private final RaftMember member;
    private final ByThreadKind<Proposer> proposer;
    private final ByThreadKind<ReadIndex> readIndex;
    private final Leases leases;
    private final Auth auth;
    private final Backups backups;

    private final List<BackgroundLoop> loops = new ArrayList<>();

    private final DataFolder folder;
    private final DataDisk disk;
    private final Optional<Instant> lastRepair;
    private final VersionUpgrade upgrade;

    private final MemberBootstrap participation;

    private final HistoryWatch historyWatch;
    private final Timer commits;
    private final Timer reads;

    /**
     * Opens the data directory and joins the Raft group, without waiting for a leader.
     *
     * @throws DataFolderException if the directory belongs to another member, or a file in it is
     *     damaged
     * @throws DiskFullException if the disk has too little free space
     */
    public static RatisStore open(StoreConfig config, MetricRegistry metrics) {
        return open(config, metrics, Cluster.MAY_BE_NEW);
    }

    /**
     * As {@link #open}, for a cluster that is known to exist. A member without data may repair
     * itself or be added, but founds no cluster.
     *
     * @throws StoreMissingException if it would; also as a {@link #fault}, once the peers turn out
     *     to have no data either
     */
    public static RatisStore reopen(StoreConfig config, MetricRegistry metrics) {
        // Create nothing below the mount point of a missing disk.
        if (config.peers().size() == 1
                && !config.joins()
                && !DataFolder.isClaimed(config.dataFolder())) {
            throw new StoreMissingException(config);
        }
        return open(config, metrics, Cluster.EXISTS);
    }

    private static RatisStore open(StoreConfig config, MetricRegistry metrics, Cluster cluster) {
        var disk = DataDisk.of(config.dataFolder());
        disk.requireRoom();
        try {
            return open(config, disk, metrics, cluster);
        } catch (RuntimeException e) {
            throw disk.findFull(e).<RuntimeException>map(full -> full).orElse(e);
        }
    }

    private static RatisStore open(
            StoreConfig config, DataDisk disk, MetricRegistry metrics, Cluster cluster) {
        var start = MemberStart.prepare(config, cluster, InstantSource.system());
        DataFolder folder = start.folder();
        RocksRows rows = RocksRows.open(folder.state(), folder.library(), config.limits());
        try {
            start.replayApplied(rows);
            return new RatisStore(start, disk, rows, metrics, cluster);
        } catch (RuntimeException | Error e) {
            rows.close();
            throw e;
        }
    }

    private RatisStore(
            MemberStart start,
            DataDisk disk,
            RocksRows rows,
            MetricRegistry registry,
            Cluster cluster) {
        this.config = start.config();
        this.folder = start.folder();
        this.disk = disk;
        this.lastRepair = LastRepair.find(folder);
        Gauge<Long> repaired = () -> lastRepair().map(Instant::getEpochSecond).orElse(0L);
        registry.gauge("trireme_store_last_repair_timestamp_seconds", () -> repaired);
        this.serving = new ServingState(config.self(), disk);
        this.rows = rows;
        this.own = new OwnRows(rows, serving, this::onFault);
        this.watches =
                new WatchHub(
                        rows,
                        own.head(),
                        config.limits().watchEvents(),
                        config.limits().watchBytes());
        this.metrics = new StoreMetrics(registry, watches::openCount, disk::space);
        var histories =
                new HistoryGuard(
                        config, folder, new RecordedHistory(own::readUntilClosed), this::onFault);
        var comparison = new StateComparison(config, folder, histories.differing()::hashCompared);
        var clock = new LeaseClock(System::nanoTime);
        var users = new AuthCache(rows);
        try (RowView view = rows.view()) {
            clock.restart(LeaseRows.all(view));
        }
        this.member =
                RaftMember.start(
                        start,
                        metrics,
                        histories,
                        (followers, leaderChanged) ->
                                new StoreStateMachine(
                                        config,
                                        new LocalState(
                                                folder,
                                                rows,
                                                watches,
                                                applied,
                                                deleted,
                                                comparison,
                                                clock,
                                                users,
                                                metrics),
                                        followers,
                                        leaderChanged,
                                        this::onRatisStop,
                                        this::onFault));
        var delivery = new EntryDelivery(member.channel(), this::ownReply, config.timeouts());
        this.proposer =
                new ByThreadKind<>(() ->
                        new Proposer(
                                config.limits(),
                                config.timeouts(),
                                member.rpc().monitor()::pipelineDepth,
                                delivery,
                                metrics));
        Gauge<Integer> waiting =
                () -> proposer.both().stream().mapToInt(Proposer::waitingCount).sum();
        registry.gauge("store.proposals.waiting", () -> waiting);
        this.readIndex =
                new ByThreadKind<>(() ->
                        new ReadIndex(
                                member.channel(), member.channel().signal(), config.timeouts()));
        comparison.proposeWith(this::submit);
        comparison.judgeBy(member::voters);
        this.backups =
                new Backups(config, folder, disk, rows, InstantSource.system(), serving::require);
        var times =
                new ReplicatedLeases(
                        clock, this::lease, this::leaseOverQuota, this::readLinearizable);
        this.leases = times;
        this.auth = new ReplicatedAuth(users, this::awaitLinearizable, this::propose, times::fresh);
        Leadership leadership = member.leadership();
        loops.add(CheckQuorum.watch(config, leadership, this::onFault));
        loops.add(
                new LeaseExpiry(config.self(), clock, leadership::leads, this::submit)
                        .start(this::onFault));
        loops.add(
                SpaceWatch.start(
                        config, rows, applied, leadership::leads, this::submit, this::onFault));
        loops.add(LogRetention.start(config, member, this::onFault));
        this.upgrade = new VersionUpgrade(member, folder::clusterVersion, this::submit);
        loops.add(upgrade.watch(config.self(), this::onFault));
        this.participation =
                new MemberBootstrap(start, cluster, member, this::submit, this::onFault);
        member.rpc().monitor().start(member.own(), this::onFault);
        this.historyWatch = new HistoryWatch(start, member, own, histories, this::onFault);
        this.commits = registry.timer("store.commit");
        this.reads = registry.timer("store.read.barrier");
    }

    @Override
    public RangeOutcome range(RangeRequest request, AnswerSpace space) {
        if (request.consistency() == Consistency.LINEARIZABLE) {
            awaitLinearizable();
        }
        return pages.read(
                request,
                asked ->
                        own.read(view ->
                                new StateReader(view, ANSWER_BYTES_MAX, space).range(asked)));
    }

    @Override
    public Revision currentRevision() {
        return readLinearizable(StateHead::read).revision();
    }

    private <T> T readLinearizable(Function<RowView, T> reader) {
        awaitLinearizable();
        return own.read(reader);
    }

    private LeaseOutcome lease(Command command) {
        return propose(command, CommandOutcome.Leased.class).outcome();
    }

    /** After this returns, the rows hold all that was acknowledged before it was called. */
    private void awaitLinearizable() {
        serving.require();
        try (var _ = reads.time()) {
            long index = readIndex.current().find();
            if (!applied.await(index, config.timeouts().request().toNanos())) {
                throw new StoreException.Unavailable(
                        "this member lags behind: entry " + index + " is not applied yet");
            }
            awaitConversion();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.Unavailable("interrupted while waiting to read", e);
        }
    }

    private boolean isConverted() {
        return folder.clusterVersion().isAtLeast(ClusterVersion.OLDEST);
    }

    /** Callers may rely on the oldest version, so they wait until {@link VersionUpgrade} has it. */
    private void awaitConversion() throws InterruptedException {
        if (isConverted()) {
            return;
        }
        long deadline = System.nanoTime() + config.timeouts().request().toNanos();
        for (long index = applied.value(); !isConverted(); index = applied.value()) {
            if (!applied.await(index + 1, deadline - System.nanoTime())) {
                throw new StoreException.Unavailable(
                        "the stored cluster version %s is not raised to %s yet"
                                .formatted(folder.clusterVersion(), ClusterVersion.OLDEST));
            }
        }
    }

    @Override
    public TransactionOutcome commit(Transaction transaction, AnswerSpace space) {
        return transaction.readsOnly()
                ? readLinearizable(
                        view -> new StateReader(view, ANSWER_BYTES_MAX, space).read(transaction))
                : propose(new Command.Commit(transaction), CommandOutcome.Committed.class)
                        .outcome();
    }

    @Override
    public TransactionOutcome commitOverQuota(Transaction transaction) {
        return ((CommandOutcome.Committed) proposeOverQuota(new Command.Commit(transaction)))
                .outcome();
    }

    private LeaseOutcome leaseOverQuota(Command command) {
        return ((CommandOutcome.Leased) proposeOverQuota(command)).outcome();
    }

    private CommandOutcome proposeOverQuota(Command command) {
        SpaceQuota.Holding holding = readLinearizable(SpaceQuota.Holding::read);
        try (var _ = commits.time()) {
            return SpaceWatch.proposeOverQuota(
                    config.upkeep().quota(), holding, command, proposer.current());
        }
    }

    @Override
    public CompactionOutcome compact(Revision floor) {
        return propose(new Command.Compact(floor), CommandOutcome.Compacted.class).outcome();
    }

    @Override
    public void awaitDeletion(Revision floor) {
        try {
            do {
                serving.require();
            } while (!deleted.await(floor.value(), config.timeouts().attempt().toNanos()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.Unavailable("interrupted while waiting for a deletion", e);
        }
    }

    @Override
    public void erase(Revision floor) {
        awaitLinearizable();
        if (floor.isAfter(own.head().revision())) {
            throw new IllegalArgumentException("revision " + floor + " does not exist yet");
        }
        Runnable logEntry =
                () -> {
                    var _ = propose(new Command.Erase(floor));
                    awaitLinearizable();
                    awaitDeletion(floor);
                };
        new Erasure(member, rows, disk, logEntry).run();
    }

    private <T extends CommandOutcome> T propose(Command command, Class<T> kind) {
        CommandOutcome outcome = propose(command);
        Invariant.check(kind.isInstance(outcome), "a command has an outcome of its own kind");
        return kind.cast(outcome);
    }

    private CommandOutcome propose(Command command) {
        serving.require();
        if (!isConverted()) {
            awaitLinearizable();
        }
        try (var _ = commits.time()) {
            return submit(command).requireAnswer();
        }
    }

    private CommandOutcome submit(Command command) {
        return proposer.current().propose(command);
    }

    @Override
    public Watch watch(KeyRange range, Revision from) {
        serving.require();
        return watches.open(range, from);
    }

    @Override
    public StoreHistory history() {
        return new RecordedHistory(own::read);
    }

    @Override
    public HashOutcome hash(Revision revision) {
        return own.read(view -> StateHash.of(view, revision));
    }

    @Override
    public LeadershipOutcome moveLeadership(String member) {
        serving.require();
        return this.member.leadership().moveTo(member, config.timeouts().request());
    }

    @Override
    public Backup backup() {
        boolean confirmed;
        try {
            awaitLinearizable();
            confirmed = true;
        } catch (StoreException.Unavailable e) {
            // Without a quorum a backup is wanted most; a member that stopped refuses it below.
            LOG.atWarn()
                    .setCause(e)
                    .log("taking a backup without a quorum; it may lack the latest writes");
            confirmed = false;
        }
        return backups.make(confirmed);
    }

    @Override
    public Leases leases() {
        return leases;
    }

    @Override
    public Auth auth() {
        return auth;
    }

    @Override
    public Members members() {
        return member.members();
    }

    @Override
    public List<Alarm> alarms() {
        return readLinearizable(AlarmRows::all);
    }

    @Override
    public StoreSpace space() {
        return own.space(config.upkeep().quota().bytes());
    }

    @Override
    public StoreStatus status() {
        return member.status()
                .of(
                        config.self(),
                        applied.value(),
                        own.head(),
                        own.sizeBytes(),
                        serving.findSentence(),
                        serving.isClosed());
    }

    /**
     * Uses another peer certificate and other CAs for new connections. Established ones stay open.
     *
     * @throws SSLException if they cannot be used; the previous ones stay in use
     */
    public void reloadTls(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> cas)
            throws SSLException {
        member.rpc().tls().reload(chain, key, cas);
    }

    @Override
    public ClusterVersion clusterVersion() {
        return folder.clusterVersion().orOldest();
    }

    @Override
    public VersionOutcome raiseClusterVersion() {
        serving.require();
        return upgrade.finish();
    }

    /** Keeps the cluster version from rising by itself while this member leads and this holds. */
    public void holdVersionWhile(BooleanSupplier condition) {
        upgrade.holdWhile(condition);
    }

    /** Keeps any leader from raising the cluster version while this member may be rolled back. */
    public void reportTrialWhile(BooleanSupplier condition) {
        member.rpc().versions().reportTrialWhile(condition);
    }

    @Override
    public List<StoreActivity> activities() {
        return member.activities();
    }

    /** Returns the start of this member's last self-repair. */
    public Optional<Instant> lastRepair() {
        return lastRepair;
    }

    /** Returns the members' health. It never blocks, and needs neither the disk nor a quorum. */
    public Health health() {
        return healthFeed().current();
    }

    /** As {@link #health}, for threads that wait for a symptom. */
    public HealthFeed healthFeed() {
        return member.rpc().monitor().feed();
    }

    @Override
    public boolean shouldYield() {
        return health().shouldYield();
    }

    /** Returns the channel for status reports between the members' programs. */
    public PeerReports reports() {
        return member.rpc().reports();
    }

    /** Returns this member's last contact with a quorum, and how the last leadership ended. */
    public LeaderHistory leaderHistory() {
        return member.rpc().history();
    }

    /** Returns this member's metrics; {@link #status} has the other values of etcd's metrics. */
    public StoreMetrics metrics() {
        return metrics;
    }

    /**
     * Completes with the cause when a fault stops this member; the process should then exit. It
     * never completes otherwise.
     */
    public CompletableFuture<Throwable> fault() {
        return serving.fault();
    }

    /** The id of this member's data directory, if its state records one. */
    Optional<UUID> enrolled() {
        return own.readIfOpen(view -> Enrollments.folder(view, config.self()), Optional.empty());
    }

    private Optional<EntryReply> ownReply(Entry entry, long index, long limitNanos)
            throws InterruptedException {
        return applied.await(index, limitNanos)
                ? own.readIfOpen(view -> new StateReader(view).reply(entry), Optional.empty())
                : Optional.empty();
    }

    /**
     * Ratis stops a member by itself if its apply thread fails, and tells nobody. One that the
     * others have removed is stopped too, and hears of that cause within the delay.
     */
    private void onRatisStop() {
        CompletableFuture.delayedExecutor(10, TimeUnit.SECONDS)
                .execute(() -> {
                    if (member != null && !serving.isClosed()) {
                        onFault(
                                new IllegalStateException(
                                        "Ratis stopped the member; see the log above"));
                    }
                });
    }

    private void onFault(Throwable cause) {
        if (serving.fail(cause)) {
            watches.close();
            // A peer can cause a fault while the constructor still runs.
            if (proposer != null) {
                proposer.both().forEach(Proposer::close);
            }
        }
    }

    @Override
    public synchronized void close() {
        if (serving.isClosed()) {
            return;
        }
        Closing.logged(() -> member.leadership().leave(config.timeouts().close()));
        historyWatch.close();
        serving.close();
        loops.forEach(BackgroundLoop::close);
        participation.close();

        proposer.both().forEach(Proposer::close);
        watches.close();
        member.close();
        rows.close();
    }
}
