package io.trireme.store.ratis;

import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DamagedData;
import io.trireme.store.ratis.files.DataDisk;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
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
import io.trireme.store.ratis.membership.RemoteGroup;
import io.trireme.store.ratis.membership.RepairSteps;
import io.trireme.store.ratis.membership.RepairSteps.Abandoned;
import io.trireme.store.ratis.membership.StartCheck;

import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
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
 * continues. See docs/decisions/membership.md.
 */
final class SelfRepair implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SelfRepair.class);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final StoreConfig config;
    private final DataFolder folder;
    private final InstantSource clock;
    private final Path log;

    /** Null until the peers are needed. */
    private RemoteGroup group;

    SelfRepair(StoreConfig config, DataFolder folder, InstantSource clock) {
        this.config = config;
        this.folder = folder;
        this.clock = clock;
        this.log = folder.log(config.clusterId());
    }

    private RemoteGroup group() {
        if (group == null) {
            List<String> others =
                    StoredPeers.readIfWhole(log).stream()
                            .filter(peer -> !peer.getId().toString().equals(config.self()))
                            .map(RaftPeer::getAddress)
                            .toList();
            group = new RemoteGroup(config, findBegun().map(RepairRecord::peers).orElse(others));
        }
        return group;
    }

    /** A repair from members with another history would give up this one without an operator. */
    private void requireSameHistory() throws IOException, InterruptedException {
        Optional<AppliedMark> mark = AppliedMark.find(folder);
        if (mark.isPresent() && Files.isDirectory(log)) {
            // The lock keeps a second process from retiring the directory of a running member.
            try (var _ = LogLock.take(folder, log)) {
                new HistoryGuard(config, folder, mark.get(), _ -> {})
                        .checkBeforeStart(group().client(), StoredPeers.readIfWhole(log));
            }
        }
    }

    /** Looks for the faults that no checksum shows. */
    StartPlan.Finding compareWithPeers(MemberStart start) throws IOException, InterruptedException {
        return (group().hasPeers() ? findFault(start) : Optional.<String>empty())
                .<StartPlan.Finding>map(fault ->
                        new StartPlan.Fault(new DataFolderException(fault + MemberStart.REMEDY)))
                .orElse(new StartPlan.Whole(start.hasLog(), true));
    }

    private Optional<String> findFault(MemberStart start) throws IOException, InterruptedException {
        Optional<TermIndex> last = start.hasLog() ? RaftFiles.last(log) : Optional.empty();
        long lastIndex =
                Math.max(
                        last.map(TermIndex::getIndex).orElse(-1L),
                        Snapshots.newestIndex(log.resolve("sm")));
        Optional<String> fault =
                new StartCheck(config.self(), folder, group())
                        .findFault(start.enrollment(), lastIndex, StoredPeers.readIfWhole(log));
        return fault.isEmpty() && last.isPresent()
                ? RaftFiles.findLowTerm(log, last.get().getTerm())
                : fault;
    }

    /** Leaves the directory without data, and returns the configuration with which it rejoins. */
    StoreConfig run(StartPlan.Repair plan) throws IOException, InterruptedException {
        DataFolderException fault = plan.fault();
        if (plan.comparesHistory()) {
            requireSameHistory();
        }
        if (!group().hasPeers()) {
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
            leave(fault);
            clear(findBegun().orElseThrow());
        } catch (Abandoned e) {
            throw new DataFolderException(
                    fault.getMessage() + "; self-repair is not possible: " + e.getMessage(), e);
        }
        return config.joining(findBegun().orElseThrow().member().clientUrl());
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
                DataDisk.of(config.dataFolder())
                        .shortfallBytes(DataFolder.sizeBytes(folder.state()));
        if (missing > 0) {
            throw new Abandoned(
                    "a second copy needs %d MiB more free space"
                            .formatted(Math.ceilDiv(missing, 1 << 20)));
        }
    }

    private void leave(DataFolderException fault)
            throws IOException, InterruptedException, Abandoned {
        var steps = new RepairSteps(config, folder, group());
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
        return folder.record().interruptedRepair();
    }

    @Override
    public void close() {
        if (group != null) {
            group.close();
        }
    }
}
