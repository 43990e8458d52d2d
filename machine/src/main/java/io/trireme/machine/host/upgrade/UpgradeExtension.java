package io.trireme.machine.host.upgrade;

import com.google.common.base.Throwables;

import io.trireme.common.io.Durable;
import io.trireme.config.DefaultCluster;
import io.trireme.machine.host.Host;
import io.trireme.machine.host.HostExtension;
import io.trireme.machine.host.upgrade.Watchdog.Result;
import io.trireme.machine.install.InstalledServices;
import io.trireme.machine.install.Service;
import io.trireme.node.linux.Commands;
import io.trireme.operations.Action;
import io.trireme.operations.Attempt;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.upgrade.MachineFacts;
import io.trireme.operations.upgrade.PackageFormat;
import io.trireme.operations.upgrade.PackageInfo;
import io.trireme.operations.upgrade.UpgradeTasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/** The upgrade's actions on a machine, and the rollback that needs no cluster. */
public final class UpgradeExtension implements HostExtension {
    private static final Logger log = LoggerFactory.getLogger(UpgradeExtension.class);

    private final Host host;
    private final Finder installations;
    private final Watchdog watchdog;
    private Optional<BackgroundCopy> copy = Optional.empty();

    /** The installation is found for each use, since an upgrade changes it. */
    interface Finder {
        Installation find() throws IOException;
    }

    public UpgradeExtension(Host host) {
        this(
                host,
                () -> findInstallation(host),
                new Watchdog(new ClusterProbe(host), System::nanoTime));
    }

    UpgradeExtension(Host host, Finder installations, Watchdog watchdog) {
        this.host = host;
        this.installations = installations;
        this.watchdog = watchdog;
    }

    private static Installation findInstallation(Host host) throws IOException {
        if (host.localCluster().isPresent()) {
            return new LocalInstallation(
                    host.localCluster().get(), host.name(), InstalledServices.launcher());
        }
        Path root = Path.of("/");
        return new SystemInstallation(
                root, MachineFacts.Layout.of(root, DefaultCluster.home()), new Commands());
    }

    @Override
    public Map<String, Action> actions() {
        return Map.of(
                UpgradeTasks.PREPARE, this::prepare,
                UpgradeTasks.DISCARD, _ -> discard(),
                UpgradeTasks.SERVER, attempt -> tryBuild(Service.SERVER, attempt),
                UpgradeTasks.REVERT_SERVER, attempt -> revert(Service.SERVER, attempt),
                UpgradeTasks.AGENT, attempt -> tryBuild(Service.AGENT, attempt),
                UpgradeTasks.REVERT_AGENT, attempt -> revert(Service.AGENT, attempt),
                UpgradeTasks.CONFIRM, this::confirm,
                UpgradeTasks.INSTALL, this::install);
    }

    private void prepare(Attempt attempt) throws IOException, InterruptedException {
        if (copy.filter(one -> one.serves(attempt)).isEmpty()) {
            stopCopy();
            copy = Optional.of(startCopy(attempt));
        }
        if (!attempt.claim().task().arguments().containsKey(UpgradeTasks.BACKGROUND)) {
            copy.orElseThrow().await(attempt);
        }
    }

    private void stopCopy() throws InterruptedException {
        if (copy.isPresent()) {
            copy.get().stop();
            copy = Optional.empty();
        }
    }

    private BackgroundCopy startCopy(Attempt attempt) throws IOException {
        String sha256 = attempt.argument(UpgradeTasks.SHA256);
        long bytes = Long.parseLong(attempt.argument(UpgradeTasks.BYTES));
        var format = PackageFormat.valueOf(attempt.argument(UpgradeTasks.FORMAT));
        if (!PackageInfo.isSha256(sha256)) {
            throw new TaskFailedException("the plan has no valid SHA-256");
        }
        Installation installation = installations.find();
        installation.requireAccepts(format);
        // An abandoned upgrade may have left services on its build.
        List<Service> switched = Trial.find(trialFile()).map(Trial::switched).orElse(List.of());
        long rollbackSeconds = Long.parseLong(attempt.argument(UpgradeTasks.ROLLBACK_SECONDS));
        var trial =
                save(
                        new Trial(
                                attempt.claim().operation(),
                                sha256,
                                format,
                                rollbackSeconds,
                                switched,
                                false,
                                ""));
        return BackgroundCopy.start(
                trial.operation(), progress -> fetch(installation, trial, bytes, progress));
    }

    private void fetch(
            Installation installation, Trial trial, long bytes, Consumer<String> progress)
            throws IOException, InterruptedException {
        String sha256 = trial.sha256();
        Builds builds = installation.builds();
        boolean unpacked = Files.exists(builds.of(sha256));
        if (!unpacked) {
            Durable.createDirectories(builds.directory());
            builds.deleteUnused();
            requireSpace(bytes, builds.directory(), host.stateDirectory());
        }
        if (!unpacked || installation.hasPackageManager()) {
            new PackageDownload(host.connector(), sha256, bytes)
                    .to(packageFile(trial), host.name(), progress);
            installation.requireInstallable(packageFile(trial));
        }
        if (!unpacked) {
            builds.unpack(packageFile(trial), trial.format(), sha256);
        }
    }

    /** A server's own copy is on the disk by now. */
    private static void requireSpace(long bytes, Path... directories) throws IOException {
        long needed = PackageInfo.neededMib(bytes) - (bytes >> 20);
        for (Path directory : directories) {
            long free = directory.toFile().getUsableSpace() >> 20;
            if (free < needed) {
                throw new TaskFailedException(
                        "the disk of %s has %d MiB free, and the upgrade needs %d MiB"
                                .formatted(directory, free, needed));
            }
        }
    }

    private void discard() throws IOException, InterruptedException {
        stopCopy();
        Optional<Trial> trial = Trial.find(trialFile());
        if (trial.isPresent()) {
            save(trial.get().withArmed(false));
            Files.deleteIfExists(packageFile(trial.get()));
            installations.find().discard();
        }
    }

    private void tryBuild(Service service, Attempt attempt)
            throws IOException, InterruptedException {
        if (service == Service.AGENT && !host.hasAgent()) {
            return;
        }
        Trial trial = requireTrial(attempt);
        Installation installation = installations.find();
        installation.requireAccepts(trial.format());
        Path build = installation.builds().of(trial.sha256());
        if (!Files.exists(build)) {
            throw new TaskFailedException(build + " has been deleted");
        }
        if (!trial.armed()) {
            watchdog.reset(false);
        }
        trial = save(trial.with(service).withArmed(true));
        installation.select(service, Optional.of(build));
        try {
            restart(service, attempt, trial);
        } catch (TaskFailedException e) {
            goBackIfUnreported(attempt, e.getMessage());
            throw e;
        }
        // A worker that reaches the cluster with its new agent can be rolled back from there.
        save(trial.withArmed(isServer()));
    }

    /** Without a quorum, as with a single server, nobody would undo the step. */
    private void goBackIfUnreported(Attempt attempt, String reason)
            throws IOException, InterruptedException {
        try {
            attempt.report("");
        } catch (TaskFailedException _) {
            // The cluster works, and is undoing the operation.
        } catch (IOException _) {
            goBack(Trial.find(trialFile()).orElseThrow(), reason);
        }
    }

    private void revert(Service service, Attempt attempt) throws IOException, InterruptedException {
        Optional<Trial> trial =
                Trial.find(trialFile()).filter(one -> one.switched().contains(service));
        if (trial.isPresent()) {
            installations.find().select(service, Optional.empty());
            restart(service, attempt, trial.get());
            Trial next = trial.get().without(service);
            save(next.withArmed(next.armed() && !next.switched().isEmpty()));
        }
    }

    /** A restart may wait for a quorum that the new build has cost, so the watchdog goes on. */
    private void restart(Service service, Attempt attempt, Trial trial)
            throws IOException, InterruptedException {
        Action action = service == Service.SERVER ? host::restartServer : host::restartAgent;
        var result =
                new FutureTask<Void>(() -> {
                    action.run(attempt);
                    return null;
                });
        Thread thread = Thread.ofPlatform().daemon().name("upgrade-restart").start(result);
        try {
            while (!thread.join(Watchdog.PERIOD)) {
                if (trial.armed()
                        && watchdog.check(trial, true) instanceof Result.Expired(var reason)) {
                    thread.interrupt();
                    thread.join();
                    throw new TaskFailedException(goBack(trial, describe(reason)).wentBack());
                }
            }
            result.get();
            watchdog.reset(true);
        } catch (ExecutionException e) {
            Throwables.throwIfInstanceOf(e.getCause(), IOException.class);
            Throwables.throwIfUnchecked(e.getCause());
            throw new IOException("the restart was interrupted", e);
        } finally {
            thread.interrupt();
        }
    }

    private void confirm(Attempt attempt) throws IOException, InterruptedException {
        Trial trial = requireTrial(attempt);
        switch (watchdog.check(trial, false)) {
            case Result.Working _ -> save(trial.withArmed(false));
            case Result.Failing(var reason) -> throw new IOException(reason);
            case Result.Expired(var reason) ->
                    throw new TaskFailedException(goBack(trial, describe(reason)).wentBack());
        }
    }

    private void install(Attempt attempt) throws IOException, InterruptedException {
        Trial trial = requireTrial(attempt);
        if (!trial.switched().isEmpty()) {
            Installation installation = installations.find();
            installation.install(packageFile(trial), installation.builds().of(trial.sha256()));
            save(trial.withSwitched(List.of()));
        }
        Files.deleteIfExists(packageFile(trial));
    }

    private Trial requireTrial(Attempt attempt) throws IOException {
        Trial trial =
                Trial.find(trialFile())
                        .filter(one -> one.operation().equals(attempt.claim().operation()))
                        .orElseThrow(() -> new TaskFailedException(trialFile() + " has been lost"));
        if (!trial.wentBack().isEmpty()) {
            throw new TaskFailedException(trial.wentBack());
        }
        return trial;
    }

    /** A machine that has gone back stays armed until the cluster has heard of it. */
    @Override
    public boolean supervise() throws IOException, InterruptedException {
        Optional<Trial> armed = Trial.find(trialFile()).filter(Trial::armed);
        if (armed.isEmpty()) {
            return false;
        }
        if (watchdog.isFresh()) {
            return true;
        }
        Trial trial = armed.get();
        if (!trial.wentBack().isEmpty()) {
            trial = goBack(trial, trial.wentBack());
        }
        switch (watchdog.check(trial, false)) {
            case Result.Working(boolean active) -> {
                if (!active) {
                    save(trial.withArmed(false));
                }
                return active;
            }
            case Result.Failing _ -> {}
            case Result.Expired(var reason) -> goBack(trial, describe(reason));
        }
        return true;
    }

    private String describe(String failure) {
        return isServer()
                ? "it went back by itself, since its server committed no write " + failure
                : "it went back by itself, since it reached no server " + failure;
    }

    /** Returns the whole machine to the installed build, unless that has been done. */
    private Trial goBack(Trial trial, String reason) throws IOException, InterruptedException {
        if (trial.switched().isEmpty()) {
            return trial;
        }
        log.atWarn().addKeyValue("reason", reason).log("returning to the installed build");
        Trial going = save(trial.goingBack(reason));
        Installation installation = installations.find();
        for (Service service : trial.switched()) {
            installation.select(service, Optional.empty());
        }
        host.restartWithoutCluster();
        return save(going.withSwitched(List.of()));
    }

    private boolean isServer() {
        return host.serverConfig().isPresent();
    }

    private Trial save(Trial trial) throws IOException {
        trial.save(trialFile());
        return trial;
    }

    private Path trialFile() {
        return host.stateDirectory().resolve("upgrade.json");
    }

    /** apt-get recognizes a package by its extension. */
    private Path packageFile(Trial trial) {
        return host.stateDirectory().resolve("package." + trial.format().extension());
    }
}
