package io.trireme.store.ratis;

import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DamagedData;
import io.trireme.store.ratis.files.DataDisk;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.Enrollment;
import io.trireme.store.ratis.files.LastRepair;
import io.trireme.store.ratis.files.MemberStartException;
import io.trireme.store.ratis.files.RepairRecord;
import io.trireme.store.ratis.files.RepairRecord.Stage;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.files.StartFailure;
import io.trireme.store.ratis.files.StoredPeers;
import io.trireme.store.ratis.history.AppliedMark;
import io.trireme.store.ratis.history.HistoryGuard;
import io.trireme.store.ratis.log.LogLock;
import io.trireme.store.ratis.log.RaftFiles;
import io.trireme.store.ratis.log.VoteFile;
import io.trireme.store.ratis.membership.RemoteGroup;
import io.trireme.store.ratis.membership.RepairSteps;
import io.trireme.store.ratis.membership.RepairSteps.Abandoned;
import io.trireme.store.ratis.membership.StartCheck;

import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * The part of a self-repair that precedes the member's start: it finds the fault, removes the
 * member from its group, and sets the data aside. The member then starts empty, and {@link Rejoin}
 * continues. Decision 0043.
 */
final class SelfRepair {
    private static final Logger LOG = LoggerFactory.getLogger(SelfRepair.class);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final StoreConfig config;
    private final DataFolder folder;
    private final InstantSource clock;
    private final Path log;

    private SelfRepair(StoreConfig config, DataFolder folder, InstantSource clock) {
        this.config = config;
        this.folder = folder;
        this.clock = clock;
        this.log = MemberStart.logOf(config, folder);
    }

    /**
     * Returns what the member starts with: its verified data, or an empty directory.
     *
     * @throws DataFolderException if the data can be neither served nor repaired
     * @throws MemberStartException if the address is in use, or an interrupted repair cannot
     *     continue yet
     */
    static MemberStart prepare(StoreConfig config, InstantSource clock) {
        try {
            return open(config, clock);
        } catch (IOException | UncheckedIOException e) {
            throw new DataFolderException(
                    "data directory " + config.dataFolder() + " cannot be used: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MemberStartException("the start was interrupted", e);
        }
    }

    private static MemberStart open(StoreConfig config, InstantSource clock)
            throws IOException, InterruptedException {
        DataFolder folder;
        Optional<DataFolderException> differs = Optional.empty();
        try {
            folder = DataFolder.open(config);
        } catch (DataFolderException e) {
            if (!config.repairsItself() || !DamagedData.onlyDiffers(config)) {
                throw e;
            }
            folder = DataFolder.existing(config.dataFolder());
            differs = Optional.of(e);
        }
        return new SelfRepair(config, folder, clock).start(differs);
    }

    private MemberStart start(Optional<DataFolderException> differs)
            throws IOException, InterruptedException {
        Optional<RepairRecord> begun = findBegun();
        if (!config.repairsItself()) {
            return startWithoutRepair(begun);
        }
        List<RaftPeer> stored = storedMembers();
        List<String> others =
                stored.stream()
                        .filter(peer -> !peer.getId().toString().equals(config.self()))
                        .map(RaftPeer::getAddress)
                        .toList();
        try (var group = new RemoteGroup(config, begun.map(RepairRecord::peers).orElse(others))) {
            if (begun.isPresent()) {
                return repair(
                        group,
                        new DataFolderException(
                                "the self-repair of " + folder + " was interrupted"));
            }
            if (differs.isPresent()) {
                return repair(group, differs.get());
            }
            MemberStart start;
            try {
                start = MemberStart.inspect(config, folder);
            } catch (DataFolderException damage) {
                requireSameHistory(group, stored);
                return repair(group, damage);
            }
            Optional<String> fault = compareWithPeers(start, group, stored);
            if (fault.isEmpty()) {
                return start;
            }
            requireSameHistory(group, stored);
            return repair(group, new DataFolderException(fault.get() + MemberStart.REMEDY));
        }
    }

    /** A repair from members with another history would give up this one without an operator. */
    private void requireSameHistory(RemoteGroup group, List<RaftPeer> stored)
            throws IOException, InterruptedException {
        Optional<AppliedMark> mark = AppliedMark.find(folder);
        if (mark.isPresent() && Files.isDirectory(log)) {
            // The lock keeps a second process from retiring the directory of a running member.
            try (var _ = LogLock.take(folder, log)) {
                new HistoryGuard(config, mark.get(), _ -> {})
                        .checkBeforeStart(group.client(), stored);
            }
        }
    }

    private MemberStart startWithoutRepair(Optional<RepairRecord> begun) throws IOException {
        if (begun.filter(repair -> repair.stage() != Stage.REMOVING).isPresent()) {
            throw new DataFolderException(
                    "the self-repair of %s was interrupted; start with self-repair: true and without join, or move the directory away and replace this member"
                            .formatted(folder));
        }
        MemberStart start = MemberStart.inspect(config, folder);
        if (begun.isPresent()) {
            // The data is usable after all, so a later start must not resume the repair.
            RepairRecord.delete(folder);
        }
        return start;
    }

    private Optional<String> compareWithPeers(
            MemberStart start, RemoteGroup group, List<RaftPeer> stored)
            throws IOException, InterruptedException {
        // A directory that an operator has just restored or added has no history to compare.
        if (!group.hasPeers() || (start.hasLog() && !Enrollment.wasAccepted(folder))) {
            return Optional.empty();
        }
        Optional<TermIndex> last = start.hasLog() ? RaftFiles.last(log) : Optional.empty();
        long lastIndex =
                Math.max(
                        last.map(TermIndex::getIndex).orElse(-1L),
                        Snapshots.newestIndex(log.resolve("sm")));
        Optional<String> fault =
                new StartCheck(config.self(), folder, group)
                        .findFault(start.enrollment(), lastIndex, stored);
        return fault.isEmpty() && last.isPresent()
                ? VoteFile.findDamage(log, last.get().getTerm())
                : fault;
    }

    private MemberStart repair(RemoteGroup group, DataFolderException fault)
            throws IOException, InterruptedException {
        if (!group.hasPeers()) {
            throw fault;
        }
        try (var _ = Files.isDirectory(log) ? LogLock.take(folder, log) : null) {
            StartFailure.requireFree(config);
            if (findBegun().isEmpty()) {
                requireWithinLimits();
            }
            LOG.atWarn()
                    .addKeyValue("member", config.self())
                    .addKeyValue("fault", fault.getMessage())
                    .log("store data is unusable; looking for a healthy quorum to repair it from");
            leave(group, fault);
            clear(findBegun().orElseThrow());
        } catch (Abandoned e) {
            throw new DataFolderException(
                    fault.getMessage() + "; self-repair is not possible: " + e.getMessage(), e);
        }
        StoreConfig joining = config.joining(findBegun().orElseThrow().member().clientUrl());
        return MemberStart.inspect(joining, DataFolder.open(joining));
    }

    private void requireWithinLimits() throws IOException, Abandoned {
        Duration interval = config.upkeep().repair().orElseThrow().interval();
        Optional<Instant> recent =
                LastRepair.find(folder)
                        .filter(last ->
                                Duration.between(last, clock.instant()).abs().compareTo(interval)
                                        < 0);
        if (recent.isPresent()) {
            throw new Abandoned(
                    "the last repair, at %s, is within self-repair-interval; check the disk"
                            .formatted(recent.get()));
        }
        long missing =
                DataDisk.of(config.dataFolder()).shortfallBytes(DamagedData.stateBytes(folder));
        if (missing > 0) {
            throw new Abandoned(
                    "a second copy needs %d MiB more free space"
                            .formatted(Math.ceilDiv(missing, 1 << 20)));
        }
    }

    private void leave(RemoteGroup group, DataFolderException fault)
            throws IOException, InterruptedException, Abandoned {
        var steps = new RepairSteps(config, folder, group);
        long quorumWait = config.upkeep().repair().orElseThrow().quorumWait().toNanos();
        long since = System.nanoTime();
        while (true) {
            Optional<String> obstacle = steps.leave(clock.instant().truncatedTo(ChronoUnit.MILLIS));
            if (obstacle.isEmpty()) {
                return;
            }
            long waited = System.nanoTime() - since;
            if (waited > quorumWait && findBegun().isEmpty()) {
                throw new Abandoned(obstacle.get());
            }
            // A leader gives up a crashed learner only after three request timeouts.
            if (waited > quorumWait + config.timeouts().request().multipliedBy(3).toNanos()) {
                throw new MemberStartException(
                        "the self-repair of %s continues at the next start: %s"
                                .formatted(folder, obstacle.get()),
                        fault);
            }
            Thread.sleep(PAUSE);
        }
    }

    /**
     * A partial copy is not reused: its log may end at a configuration in which the member still
     * votes.
     */
    private void clear(RepairRecord repair) throws IOException {
        var damaged = new DamagedData(folder, repair);
        if (repair.stage() == Stage.JOINING) {
            damaged.deleteReceived();
            return;
        }
        repair.enter(Stage.SETTING_ASIDE, folder);
        LastRepair.write(folder, repair.started());
        damaged.setAside();
        repair.enter(Stage.JOINING, folder);
        LOG.atWarn()
                .addKeyValue("member", config.self())
                .addKeyValue("directory", damaged.directory())
                .log("self-repair set the store data aside; rejoining as a learner");
    }

    private Optional<RepairRecord> findBegun() {
        return RepairRecord.find(folder).filter(RepairRecord::precedesStart);
    }

    private List<RaftPeer> storedMembers() throws IOException {
        try {
            return StoredPeers.read(log).orElse(List.of());
        } catch (DataFolderException e) {
            LOG.debug("the stored members are unreadable; asking only the configured ones", e);
            return List.of();
        }
    }
}
