package io.trireme.store.ratis;

import static java.util.stream.Collectors.toSet;

import io.trireme.store.ratis.StartPlan.Cluster;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.Enrollment;
import io.trireme.store.ratis.files.MemberRecord;
import io.trireme.store.ratis.files.MemberRecord.Mark;
import io.trireme.store.ratis.files.MemberStartException;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.files.StartFailure;
import io.trireme.store.ratis.files.StoredPeers;
import io.trireme.store.ratis.history.AppliedMark;
import io.trireme.store.ratis.log.LogLock;
import io.trireme.store.ratis.log.RaftFiles;
import io.trireme.store.ratis.rows.RocksFiles;
import io.trireme.store.ratis.rows.RocksRows;
import io.trireme.store.ratis.rpc.RaftSettings;

import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The verified files that a member begins with. They are found before RocksDB or Ratis open them:
 * both write as they do, and refused data must stay as it is.
 *
 * @param log Ratis' folder of the group
 * @param hasLog whether that is there
 * @param waits whether the member is in no group until its peers have said that it is new
 */
record MemberStart(
        StoreConfig config,
        DataFolder folder,
        Enrollment enrollment,
        RaftGroup group,
        Path log,
        boolean hasLog,
        boolean waits) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberStart.class);

    static final String REMEDY =
            "; replace this member (trireme store member --help), or restore a backup";

    /**
     * Follows the {@link StartPlan} until the member can open its files, which may be those of a
     * repair.
     *
     * @throws DataFolderException if the data can be neither served nor repaired
     * @throws MemberStartException if the address is in use, or an interrupted repair cannot
     *     continue yet
     */
    static MemberStart prepare(StoreConfig config, Cluster cluster, InstantSource clock) {
        DataFolder folder = DataFolder.open(config);
        try (var repair = new SelfRepair(config, folder, clock)) {
            return prepare(config, cluster, folder, repair);
        } catch (IOException | UncheckedIOException e) {
            throw new DataFolderException(
                    "data directory " + config.dataFolder() + " cannot be used: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MemberStartException("the start was interrupted", e);
        }
    }

    private static MemberStart prepare(
            StoreConfig config, Cluster cluster, DataFolder folder, SelfRepair repair)
            throws IOException, InterruptedException {
        StartPlan.Finding finding = new StartPlan.Nothing();
        MemberStart start = null;
        while (true) {
            switch (StartPlan.of(folder.record(), config, cluster, finding)) {
                case StartPlan.CheckFiles _ -> {
                    try {
                        start = inspect(config, folder);
                        finding = new StartPlan.Whole(start.hasLog, false);
                    } catch (DataFolderException damage) {
                        finding = new StartPlan.Fault(damage);
                    }
                }
                case StartPlan.CompareWithPeers _ -> finding = repair.compareWithPeers(start);
                case StartPlan.Repair plan -> {
                    return inspect(repair.run(plan), folder);
                }
                case StartPlan.Refuse(var reason) -> throw reason;
                case StartPlan.AwaitAdmission _ -> {
                    return start.accepted(true);
                }
                case StartPlan.Found _, StartPlan.Join _, StartPlan.Run _ -> {
                    return start.accepted(false);
                }
            }
        }
    }

    /** The data is usable, so a later start must not resume a repair that has moved none of it. */
    private MemberStart accepted(boolean waiting) {
        folder.update(record ->
                record.interruptedRepair().isPresent() ? record.without(Mark.REPAIR) : record);
        return new MemberStart(config, folder, enrollment, group, log, hasLog, waiting);
    }

    /** Records that Ratis' files are there. */
    void takePart() {
        folder.update(record -> record.with(enrollment.takingPart()));
    }

    /**
     * Checks state, newest checkpoint, vote and log.
     *
     * @throws DataFolderException if one of them is damaged, they do not fit together, or a member
     *     runs on them
     * @throws MemberStartException if the member's address is in use
     */
    private static MemberStart inspect(StoreConfig config, DataFolder folder) {
        Path log = folder.log(config.clusterId());
        boolean hasLog = RaftFiles.exist(log);
        // The files of a member that runs would look damaged.
        try (var _ = hasLog ? LogLock.take(folder, log) : null) {
            StartFailure.requireFree(config);
            RaftGroup group = RaftSettings.group(config, storedMembers(config, folder));
            var enrollment = Enrollment.of(folder.record(), config.joins(), hasLog);
            folder.update(record -> record.with(enrollment));
            if (config.joins() && !enrollment.joins()) {
                // An empty folder would take this one's place, and nobody be asked.
                LOG.atWarn()
                        .addKeyValue("folder", folder)
                        .log("member has joined; remove `join: true` from server.yaml");
            }
            var start = new MemberStart(config, folder, enrollment, group, log, hasLog, false);
            start.requireWhole();
            if (!hasLog && !config.joins()) {
                folder.update(MemberRecord::asFounder);
            }
            return start;
        } catch (IOException e) {
            throw StartFailure.explain(config, folder, e);
        }
    }

    /**
     * Ratis stores each old configuration again as it replays the log. A crash can so leave one
     * from before this member joined, and then the log decides.
     */
    private static Optional<List<RaftPeer>> storedMembers(StoreConfig config, DataFolder folder)
            throws IOException {
        Path log = folder.log(config.clusterId());
        Optional<List<RaftPeer>> stored = StoredPeers.read(log);
        boolean omitted =
                stored.isPresent()
                        && stored.get().stream()
                                .noneMatch(peer -> peer.getId().toString().equals(config.self()));
        return omitted && folder.record().isEnrolled()
                ? RaftFiles.findLastConfiguration(log).map(StoredPeers::peers).or(() -> stored)
                : stored;
    }

    /** Applies again what a crash has taken from the rows, before any leader can replace it. */
    void replayApplied(RocksRows rows) {
        try {
            Optional<AppliedMark> mark = AppliedMark.find(folder);
            if (hasLog && mark.isPresent()) {
                mark.get().replay(log, rows);
            }
        } catch (IOException e) {
            throw StartFailure.explain(config, folder, e);
        }
    }

    /** Whether the member waits for an operator to add it. */
    boolean awaitsOperator() {
        return enrollment.joins() && folder.record().repair().isEmpty();
    }

    private void requireWhole() throws IOException {
        try (var rocks = new RocksFiles(folder.library(), config.limits())) {
            long applied = rocks.checkState(folder.state());
            // It may be sent to another member, who could not tell whose fault it is.
            Snapshots.newest(log.resolve("sm")).ifPresent(rocks::checkCheckpoint);
            if (hasLog) {
                RaftFiles.check(log, applied, voters(), changed());
            } else if (applied >= 0 || enrollment.takesPart()) {
                throw new DataFolderException(
                        "the raft log in %s is missing, but this member has run before"
                                .formatted(log));
            }
        } catch (DataFolderException e) {
            throw new DataFolderException(e.getMessage() + REMEDY, e);
        }
    }

    /** Who may have got this member's vote, as far as is known. */
    private Set<String> voters() {
        return Stream.concat(
                        config.peers().keySet().stream(),
                        group.getPeers().stream().map(peer -> peer.getId().toString()))
                .collect(toSet());
    }

    /** Whether members were changed, so that a vote may be of one who left since. */
    private boolean changed() {
        return group.getPeers().stream().anyMatch(peer -> peer.getPriority() > 0);
    }
}
