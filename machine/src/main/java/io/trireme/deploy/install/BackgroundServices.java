package io.trireme.deploy.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.deploy.cluster.ProcessFile;
import io.trireme.deploy.pki.PrivateFolder;
import io.trireme.node.task.Deadline;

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
    /** The process waits for a line, so it cannot outlive a command that wrote no pid file. */
    private static final List<String> DETACHED =
            List.of("setsid", "sh", "-c", "read -r _ && exec \"$@\" </dev/null", "sh");

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(50);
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
        var command = new ArrayList<>(DETACHED);
        command.addAll(List.of(launcher.toString(), service.command()));
        command.addAll(
                service == Service.SERVER
                        ? List.of("--config", files.serverConfig().toString())
                        : AgentEnv.read(files).arguments(files));
        PrivateFolder.make(files.logs());
        var builder =
                new ProcessBuilder(command)
                        .directory(files.root().toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(files.log(service, "out").toFile());
        builder.environment().put("TRIREME_NO_BUILD", "1");
        builder.environment().put("TRIREME_LOG_FILE", files.log(service, "log").toString());
        Process process = builder.start();
        try (var gate = process.getOutputStream()) {
            files.pidFile(service).write(process.toHandle());
            gate.write('\n');
        }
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
        process.find().ifPresent(ProcessHandle::destroy);
        var graceful = Deadline.in(STOP_TIMEOUT);
        var forced = Deadline.in(STOP_TIMEOUT.multipliedBy(2));
        while (process.find().isPresent()) {
            if (forced.passed()) {
                throw new IOException("the " + name + " did not exit after SIGKILL");
            }
            if (graceful.passed()) {
                process.find().ifPresent(ProcessHandle::destroyForcibly);
            }
            Thread.sleep(POLL);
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
