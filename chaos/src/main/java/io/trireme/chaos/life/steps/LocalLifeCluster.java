package io.trireme.chaos.life.steps;

import io.trireme.chaos.history.Endpoints;
import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Cleanup;
import io.trireme.chaos.targets.Directories;
import io.trireme.chaos.targets.LocalMachines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** The cluster of a life on this machine, with every step. */
public final class LocalLifeCluster implements LifeCluster {
    private final Site site;
    private final AgentLoss agentLoss;
    private final VolumeWriter volumeWriter;
    private final Optional<String> volumesNeed;
    private final List<Step> steps = new ArrayList<>();

    private LocalLifeCluster(Site site, Options options) {
        this.site = site;
        this.agentLoss = new AgentLoss(site);
        this.volumeWriter = new VolumeWriter(site);
        Optional<String> newFeaturesNeed =
                options.upgradeFrom().map(_ -> "a life without --upgrade-from");
        this.volumesNeed = agentLoss.needs().or(() -> newFeaturesNeed);
        StepTypes.OF_VOLUMES.forEach(
                type -> steps.add(new VolumeStep(site, type, volumeWriter, volumesNeed)));
        var rotationBegun = new AtomicReference<>(Duration.ZERO);
        steps.addAll(
                List.of(
                        new Restart(site),
                        new Settings(site),
                        new Upgrade(site, StepTypes.UPGRADE, options),
                        new Upgrade(site, StepTypes.UPGRADE_ABORT, options),
                        new CaRotation(site, StepTypes.ROTATE_CA, rotationBegun),
                        new CaRotation(site, StepTypes.ROTATE_CA_FINISH, rotationBegun),
                        new SecretsRotation(site, StepTypes.ROTATE_SECRETS),
                        new SecretsRotation(site, StepTypes.ROTATE_ENCRYPTION_KEY),
                        new RecoveryKeyRotation(site),
                        new CertificateRenewal(site),
                        new MemberChange(site, StepTypes.JOIN),
                        new MemberChange(site, StepTypes.LEAVE),
                        new MemberChange(site, StepTypes.REPLACE),
                        new NewAddress(site),
                        new AddOn(site),
                        new Undelete(site),
                        new ChangeRevert(site, newFeaturesNeed),
                        new UserRevocation(site, newFeaturesNeed),
                        new Restore(site),
                        new Recover(site)));
        steps.addAll(HeldFault.all(site));
        steps.addAll(
                List.of(
                        new Pause(site),
                        agentLoss,
                        new DamagedDisk(site),
                        new FullQuota(site),
                        new Revert(site),
                        new Clone(site),
                        new MissingDisk(site),
                        new MachineOff(site),
                        new TypingAccident(
                                site, StepTypes.COMMAND_INTERRUPTED, TypingAccident::interrupt),
                        new TypingAccident(site, StepTypes.COMMAND_TWICE, TypingAccident::repeat)));
    }

    /** Starts a cluster that the cleanup deletes. */
    public static LifeCluster start(Options options, Cleanup cleanup)
            throws IOException, InterruptedException {
        // A life has more damage in an hour than a server is meant to repair.
        var settings = List.of(FullQuota.SETTING, "node-failover=fast", "self-repair-interval=30s");
        var site =
                new Site(
                        LocalMachines.start(
                                options.upgradeFrom().orElse(options.launcher()),
                                options.servers(),
                                options.realNodes() ? AgentLoss.NODES : 0,
                                settings,
                                cleanup));
        cleanup.add("close the administrator's connections", site.api()::close);
        var cluster = new LocalLifeCluster(site, options);
        if (options.realNodes()) {
            cluster.agentLoss.deploy(Duration.ofSeconds(options.seed() % 2 == 0 ? 0 : 2));
        }
        if (cluster.volumesNeed.isEmpty()) {
            cluster.volumeWriter.deploy();
        }
        return cluster;
    }

    @Override
    public List<Step> steps() {
        return List.copyOf(steps);
    }

    @Override
    public void heal(StepContext context) throws IOException, InterruptedException {
        new Administrator(site, context).heal();
        if (agentLoss.needs().isEmpty()) {
            context.observe(agentLoss.awaitWrites());
        }
        if (volumesNeed.isEmpty()) {
            volumeWriter.check(context);
        }
    }

    @Override
    public Path directory() {
        return site.cluster().directory();
    }

    @Override
    public Endpoints endpoints() throws IOException {
        return site.api().endpoints();
    }

    @Override
    public String archiveUrl() {
        return bucket().toString();
    }

    @Override
    public Path bucket() {
        return site.cluster().bucket();
    }

    @Override
    public List<Path> recoveryKeys() throws IOException {
        return site.keys().collect();
    }

    @Override
    public void copyLogs(Path target) throws IOException {
        Files.createDirectories(target);
        for (Path log : Directories.list(directory().resolve("logs"))) {
            Files.copy(log, target.resolve(log.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
