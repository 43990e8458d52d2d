package io.trireme.machine.cluster;

import io.trireme.config.wait.Wait;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts and stops processes that outlive this one. */
public final class Daemons {
    /** Waits for a line, so that a process cannot outlive a starter that wrote no pid file. */
    public static final List<String> GATE =
            List.of("sh", "-c", "read -r _ && exec \"$@\" </dev/null", "sh");

    private static final Duration POLL = Duration.ofMillis(20);

    private Daemons() {}

    /** A wait for the kernel or a process, which takes well under a second on an idle machine. */
    public static Wait newWait() {
        return Wait.upTo(Duration.ofMinutes(1)).every(POLL);
    }

    /** The process gets its own session, so Ctrl-C does not stop it. macOS has no setsid. */
    public static ProcessBuilder builder(List<String> program, Path log, Path output) {
        var command = new ArrayList<>(program);
        Stream.of(("/usr/bin:" + System.getenv().getOrDefault("PATH", "/bin")).split(":"))
                .map(directory -> Path.of(directory, "setsid"))
                .filter(Files::isExecutable)
                .findFirst()
                .ifPresent(setsid -> command.addFirst(setsid.toString()));
        var builder = new ProcessBuilder(command);
        builder.environment().put("TRIREME_LOG_FILE", log.toString());
        builder.environment().put("TRIREME_NO_BUILD", "1");
        return builder.redirectErrorStream(true).redirectOutput(output.toFile());
    }

    public static ProcessHandle start(ProcessBuilder builder, ProcessFile file) throws IOException {
        builder.command().addAll(0, GATE);
        Process process = builder.start();
        try (var gate = process.getOutputStream()) {
            file.write(process.toHandle());
            gate.write('\n');
        }
        return process.toHandle();
    }

    /** Waits for a process that was asked to stop, and kills it after the grace period. */
    public static void awaitExit(String name, ProcessHandle process, Wait grace)
            throws IOException, InterruptedException {
        // ProcessHandle.onExit polls a process that is not our child only every 0.3 s or more.
        if (!grace.every(POLL).reaches(() -> !ProcessFile.runs(process))) {
            process.destroyForcibly();
            String goal = "%s (pid %d) to exit after SIGKILL".formatted(name, process.pid());
            newWait().until(goal, () -> !ProcessFile.runs(process));
        }
    }
}
