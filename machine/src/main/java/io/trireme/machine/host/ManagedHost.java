package io.trireme.machine.host;

import io.trireme.common.io.Durable;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigSource;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.wait.Wait;
import io.trireme.machine.install.Service;
import io.trireme.operations.Action;
import io.trireme.operations.Attempt;
import io.trireme.operations.Restarts;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.restart.RestartKind;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A host on any platform, with the actions that restart and reboot it. */
record ManagedHost(Platform platform, InstantSource clock) implements Host, HostExtension {
    private static final Duration SHUTDOWN_POLL = Duration.ofSeconds(1);
    private static final Duration SHUTDOWN_LIMIT = Duration.ofMinutes(10);

    @Override
    public String name() {
        return platform.name();
    }

    @Override
    public Optional<Path> serverConfig() {
        return platform.serverConfig();
    }

    @Override
    public boolean hasAgent() {
        return platform.hasAgent();
    }

    @Override
    public Optional<Path> localCluster() {
        return platform.localCluster();
    }

    @Override
    public Path stateDirectory() {
        return platform.files().directory();
    }

    @Override
    public AdminClient.Connector connector() {
        return platform;
    }

    @Override
    public Map<String, Action> actions() {
        return Map.of(
                Restarts.SERVER, this::restartServer,
                Restarts.AGENT, this::restartAgent,
                RestartKind.CHECK_REBOOT, _ -> platform.requireRebootable(),
                RestartKind.REBOOT, this::reboot);
    }

    /** Starts a server that an earlier runner left stopped: the next claim may need its vote. */
    @Override
    public boolean supervise() throws IOException, InterruptedException {
        if (Files.exists(platform.files().restarting()) && !platform.isRunning(Service.SERVER)) {
            platform.restart(Service.SERVER);
        }
        Files.deleteIfExists(platform.files().restarting());
        return false;
    }

    @Override
    public void restartServer(Attempt attempt) throws IOException, InterruptedException {
        if (serverConfig().isEmpty()) {
            throw new TaskFailedException(name() + " has no server");
        }
        if (platform.isRunning(Service.SERVER)) {
            requireStartableServer();
            attempt.report("");
        }
        restartServerProcess();
        try (var wait = new StartupCheck(platform, attempt, true)) {
            wait.awaitServer();
        }
    }

    /** The file may have been edited since the server and this runner started. */
    private void requireStartableServer() throws TaskFailedException {
        try {
            serverConfig()
                    .ifPresent(file ->
                            ValidatingStarter.requireValid(new ConfigSource(file, List.of())));
        } catch (ConfigException e) {
            throw new TaskFailedException(e.getMessage(), e);
        }
    }

    private void restartServerProcess() throws IOException, InterruptedException {
        Durable.write(platform.files().restarting(), "");
        try {
            platform.restart(Service.SERVER);
            Files.delete(platform.files().restarting());
        } catch (IOException | RuntimeException e) {
            // Fail the task: each retry would stop the server that supervise() has started again.
            throw new TaskFailedException(
                    "cannot restart the server of " + name() + ": " + BackgroundLoop.reason(e), e);
        }
    }

    @Override
    public void restartAgent(Attempt attempt) throws IOException, InterruptedException {
        if (!hasAgent()) {
            throw new TaskFailedException(name() + " has no agent that Trireme has set up");
        }
        try (var wait = new StartupCheck(platform, attempt, true)) {
            boolean requireReady = platform.hasKubelet() && !wait.isNodeNotReady();
            platform.restart(Service.AGENT);
            wait.awaitAgent(clock.instant(), requireReady);
        }
    }

    @Override
    public void restartWithoutCluster() throws IOException, InterruptedException {
        if (serverConfig().isPresent()) {
            restartServerProcess();
        }
        if (hasAgent()) {
            platform.restart(Service.AGENT);
        }
    }

    /** The task is claimed again after the reboot, and then finds another boot than it recorded. */
    private void reboot(Attempt attempt) throws IOException, InterruptedException {
        Path record = platform.files().reboot();
        String operation = attempt.claim().operation() + " ";
        String last = Files.exists(record) ? Files.readString(record) : "";
        String before = last.startsWith(operation) ? last.substring(operation.length()) : bootId();
        if (bootId().equals(before) || bootId().isEmpty()) {
            platform.requireRebootable();
            requireStartableServer();
            attempt.report("rebooting");
            Durable.write(record, operation + before);
            platform.reboot();
            awaitShutdown(before);
        }
        Instant booted = platform.findBoot().orElseThrow().time();
        try (var wait = new StartupCheck(platform, attempt, false)) {
            if (serverConfig().isPresent()) {
                wait.awaitServer();
            }
            if (hasAgent()) {
                wait.awaitAgent(booted, true);
            }
        }
    }

    private String bootId() throws IOException {
        return platform.findBoot().map(Platform.Boot::id).orElse("");
    }

    private void awaitShutdown(String boot) throws IOException, InterruptedException {
        if (!Wait.upTo(SHUTDOWN_LIMIT).every(SHUTDOWN_POLL).reaches(() -> !bootId().equals(boot))) {
            throw new TaskFailedException(
                    "%s has not shut down after %d minutes; see `systemctl list-jobs` there"
                            .formatted(name(), SHUTDOWN_LIMIT.toMinutes()));
        }
    }
}
