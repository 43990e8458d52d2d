package io.trireme.deploy.life.data;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.config.ServerConfig;
import io.trireme.config.store.StoreSettings;
import io.trireme.deploy.life.Feature;
import io.trireme.deploy.life.Machine;
import io.trireme.deploy.life.ServerProcess;
import io.trireme.deploy.life.SimpleStep;
import io.trireme.deploy.life.World;
import io.trireme.deploy.life.runtime.Replaces;
import io.trireme.machine.cluster.RestoredCluster;
import io.trireme.machine.install.Recover;
import io.trireme.operations.address.Membership;
import io.trireme.operations.recovery.Founding;
import io.trireme.operations.recovery.Survivors;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.Members;
import io.trireme.store.Revision;
import io.trireme.store.ratis.SurvivingMember;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.StoreMissingException;
import io.trireme.store.ratis.membership.LogEnd;
import io.trireme.store.ratis.membership.MemberAddresses;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/** A lost quorum and a lost site. The {@link Manual} brings the other servers back. */
public final class Disasters implements Feature {
    /** The time from the loss of the quorum to the command. */
    public static final Duration BEFORE_RECOVER = Duration.ofSeconds(5);

    private final World world;
    private final Commands commands;
    private boolean done;

    public Disasters(World world) {
        this.world = world;
        this.commands = new Commands(world);
    }

    @Override
    public List<Step> steps() {
        return List.of(
                new SimpleStep(StepTypes.RECOVER, _ -> {}, this::loseQuorum, this::finishRecovery),
                new SimpleStep(
                        StepTypes.RESTORE,
                        _ -> world.feature(Bucket.class).writeAndAwaitUpload(),
                        this::loseSite,
                        this::finishRestore));
    }

    private List<Machine> others(Machine survivor) {
        return world.members().stream().filter(one -> !one.equals(survivor)).toList();
    }

    private void loseQuorum(StepContext context) {
        Machine survivor = world.machine(context.targets().getFirst());
        others(survivor).forEach(Machine::powerOff);
        world.scheduler().sleep(BEFORE_RECOVER);
        done = commands.type(context, survivor, () -> recover(survivor));
    }

    private void finishRecovery(StepContext context) throws IOException {
        Machine survivor = world.machine(context.targets().getFirst());
        if (!done) {
            world.administrator().run("recover", survivor, () -> recover(survivor));
        }
        awaitReady(survivor);
        // The writes since the recovery had one copy, and the former servers continue without it.
        Optional<Throwable> damage =
                survivor.serverUnit().findFailure().filter(Disasters::isDamage);
        boolean planned =
                context.round().steps().stream()
                        .anyMatch(step -> step.type().equals(StepTypes.DISK_DAMAGED));
        if (done && planned && damage.isPresent()) {
            report("recover", damage.get().toString());
            world.feature(Bucket.class).allowForks();
        }
        others(survivor).forEach(Machine::powerOn);
        world.feature(Manual.class).allow(Manual.Remedy.REJOIN);
    }

    private static boolean isDamage(Throwable failure) {
        return failure instanceof DataFolderException
                || failure.getCause() instanceof StoreMissingException;
    }

    private void recover(Machine survivor) throws IOException, InterruptedException {
        var recover =
                new Recover(
                        survivor.files().serverConfig(),
                        new Recover.Options(Optional.empty(), Optional.empty(), true),
                        line -> {
                            if (line.contains("are lost")) {
                                report("recover", line);
                            }
                        },
                        InstantSource.system());
        Recover.Plan plan = recover.plan();
        survivor.runnerUnit().stop("a recovery begins");
        survivor.stopServer();
        recover.runStopped(plan);
        survivor.serverUnit().start();
        awaitReady(survivor);
    }

    private void loseSite(StepContext context) throws IOException {
        for (Machine machine : world.members()) {
            commands.wipe(machine);
        }
        Machine first = world.members().getFirst();
        commands.type(context, first, () -> restore(first));
    }

    private void finishRestore(StepContext context) {
        Machine first = world.members().getFirst();
        world.administrator().runWithRetry("restore", first, () -> restore(first));
        world.feature(Manual.class).allow(Manual.Remedy.REJOIN);
    }

    /** A model of {@code init --restore}, which begins again unless the store is complete. */
    private void restore(Machine machine) throws IOException {
        if (!Commands.isInstalled(machine)
                || !DataFolder.isClaimed(machine.dataDir())
                || DataFolder.existing(machine.dataDir()).isUnused()) {
            RestorePoint point = world.feature(Bucket.class).readLatest();
            commands.wipe(machine);
            DataFolder.deleteTree(Path.of(machine.dataDir() + ".restoring"));
            point.installSecrets(machine.pkiDir());
            var settings = point.settings(machine.pkiDir());
            settings.put("cluster-id", UUID.randomUUID().toString());
            commands.configure(machine, List.of(machine), settings);
            ServerConfig config = Commands.config(machine);
            // The server must not start on an empty store after a power cut.
            Path pending =
                    Files.move(
                            machine.files().serverConfig(),
                            machine.pkiDir().resolve("server.yaml"));
            report("restore", "the backup is of " + point.summary().origin().createdAt());
            point.requireKeys(config.encryption());
            point.issueCertificates(config, Instant.now());
            new Founding(config)
                    .restore(
                            point,
                            new Revision(
                                    point.summary().revision().value()
                                            + RestoredCluster.REVISION_BUMP));
            Files.move(pending, machine.files().serverConfig());
        }
        machine.serverUnit().start();
        awaitReady(machine);
    }

    /** Recovers on the server with the newest usable log, and otherwise restores. */
    void rescue() throws IOException {
        world.members().forEach(Machine::stopServer);
        for (Machine machine :
                world.members().stream()
                        .sorted(Comparator.comparing(Disasters::logEnd).reversed())
                        .toList()) {
            if (world.administrator().run("recover " + machine, machine, () -> recover(machine))
                    && machine.findServer().isPresent()) {
                for (Machine other : others(machine)) {
                    commands.wipe(other);
                }
                return;
            }
            commands.wipe(machine);
        }
        Machine first = world.members().getFirst();
        world.administrator().run("restore", first, () -> restore(first));
    }

    private void report(String step, String text) {
        world.feature(Manual.class).abandon(step);
        world.observe(new Observation.LossReport(world.now(), text));
    }

    private void awaitReady(Machine machine) {
        world.scheduler()
                .park(
                        Duration.ofSeconds(15),
                        () -> machine.findServer().filter(ServerProcess::isReady).isPresent());
    }

    /** The status routes are not simulated. */
    @Replaces("io.trireme.operations.recovery.Survivors")
    public static Survivors find(ServerConfig config, Instant now) throws IOException {
        List<Members.Member> members = Membership.known(config);
        var logs = new TreeMap<String, LogEnd>();
        try (var peers = new MemberAddresses(StoreSettings.of(config), members)) {
            members.forEach(
                    one -> peers.findLogEnd(one.id()).ifPresent(end -> logs.put(one.id(), end)));
        }
        Optional<String> leader =
                World.current()
                        .feature(Manual.class)
                        .findLeader()
                        .filter(one -> World.current().reaches(Machine.current(), one.machine()))
                        .map(ServerProcess::name);
        return new Survivors(config.name(), members, logs, leader, Optional.empty());
    }

    private static LogEnd logEnd(Machine machine) {
        try {
            var content = SurvivingMember.peek(machine.dataDir());
            return new LogEnd(content.lastTerm(), content.lastIndex());
        } catch (IOException | DataFolderException _) {
            return new LogEnd(0, -1);
        }
    }
}
