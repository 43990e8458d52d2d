package io.trireme.machine.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.wait.Wait;
import io.trireme.machine.cluster.Daemons;
import io.trireme.machine.cluster.ProcessFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Services as background processes of root, for machines without systemd. Nothing restarts them.
 */
final class BackgroundServices implements Services {

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final int TAIL_LINES = 6;

    private final MachineFiles files;
    private final Path launcher;

    BackgroundServices(MachineFiles files, Path launcher) {
        this.files = files;
        this.launcher = launcher;
    }

    @Override
    public void start(Service service) throws IOException {
        if (isRunning(service)) {
            return;
        }
        var command = new ArrayList<>(List.of(launcher.toString(), service.command()));
        command.addAll(
                service == Service.SERVER
                        ? List.of("--config", files.serverConfig().toString())
                        : AgentEnv.read(files).arguments(files));
        PrivateFolder.make(files.logs());
        var builder =
                Daemons.builder(command, files.log(service, "log"), files.log(service, "out"));
        if (service == Service.AGENT) {
            builder.environment().putAll(AgentEnv.read(files).environment());
        }
        Daemons.start(builder.directory(files.root().toFile()), files.pidFile(service));
    }

    @Override
    public void restart(Service service) throws IOException, InterruptedException {
        remove(service);
        start(service);
    }

    @Override
    public boolean isRunning(Service service) throws IOException {
        return files.pidFile(service).find().isPresent();
    }

    @Override
    public void remove(Service service) throws IOException, InterruptedException {
        stop(files.pidFile(service), service.command());
    }

    @Override
    public void removeRunner() throws IOException, InterruptedException {
        stop(files.runnerPidFile(), "runner of tasks");
    }

    private static void stop(ProcessFile process, String name)
            throws IOException, InterruptedException {
        Optional<ProcessHandle> running = process.find();
        if (running.isPresent()) {
            running.get().destroy();
            Daemons.awaitExit("the " + name, running.get(), Wait.upTo(STOP_TIMEOUT));
        }
        process.delete();
    }

    @Override
    public String logTail(Service service) throws IOException {
        var tail = new ArrayList<String>();
        for (Path file : List.of(files.log(service, "log"), files.log(service, "out"))) {
            if (Files.exists(file)) {
                var lines = new String(Files.readAllBytes(file), UTF_8).lines().toList();
                tail.addAll(lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
            }
        }
        return String.join("\n", tail);
    }

    @Override
    public Optional<String> findExitMessage(Service service) throws IOException {
        Path out = files.log(service, "out");
        return isRunning(service) || Files.notExists(out)
                ? Optional.empty()
                : Services.findLastError(new String(Files.readAllBytes(out), UTF_8));
    }

    @Override
    public String describe() {
        return "This machine has no systemd, so Trireme runs in the background and logs to "
                + files.logs()
                + ". After a reboot, run this command again.";
    }
}
