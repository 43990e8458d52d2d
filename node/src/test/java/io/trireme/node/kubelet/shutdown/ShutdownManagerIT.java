package io.trireme.node.kubelet.shutdown;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.RecordingPods;
import io.trireme.node.task.Tasks;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Shell scripts stand in for systemd's programs. They keep logind's state in files. */
final class ShutdownManagerIT {
    private static final Map<String, String> PROGRAMS =
            Map.of(
                    "busctl",
                            """
                            case "$*" in
                              *monitor) exec tail -n +1 -f signals ;;
                              *InhibitDelayMaxUSec) echo "t $(cat delay)000000" ;;
                              *PreparingForShutdown) state=$(cat preparing); echo >>queries; echo "b $state" ;;
                            esac
                            """,
                    "systemd-inhibit",
                            """
                            echo "$1 $2" >lock
                            exec 3<&0
                            (cat <&3; rm lock) &
                            wait
                            """,
                    "systemctl",
                            "sed -n 's/^InhibitDelayMaxSec=//p' logind.conf.d/agent.conf >delay");

    @TempDir Path directory;
    private final RecordingPods pods = new RecordingPods();
    private final Tasks tasks = new Tasks();

    @BeforeEach
    void install() throws IOException {
        for (var program : PROGRAMS.entrySet()) {
            Files.setPosixFilePermissions(
                    write(program.getKey(), "#!/bin/sh\n" + program.getValue()),
                    PosixFilePermissions.fromString("rwx------"));
        }
        write("delay", "5");
        write("preparing", "false");
        write("signals", "");
        write("queries", "");
        pods.add("dns", "`priority`:2000000000");
        pods.add("web", "`priority`:0");
    }

    @AfterEach
    void stop() {
        tasks.close();
        await().until(() -> !locked());
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private boolean locked() {
        return Files.exists(directory.resolve("lock"));
    }

    private long queries() throws IOException {
        return Files.size(directory.resolve("queries"));
    }

    private void start() {
        var logind =
                new Logind(
                        List.of(
                                "env",
                                "--chdir=" + directory,
                                "PATH=" + directory + ":/usr/bin:/bin"),
                        directory.resolve("logind.conf.d/agent.conf"));
        var manager =
                new ShutdownManager(
                        new ShutdownConfig(Duration.ofSeconds(30), Duration.ofSeconds(4)),
                        logind,
                        pods,
                        value -> pods.calls.add("shutting down: " + value));
        tasks.start(
                "shutdown",
                () ->
                        BackgroundLoop.repeat(
                                () -> {
                                    manager.guard();
                                    return Duration.ZERO;
                                },
                                Duration.ofSeconds(1),
                                new Wakeup()));
        await().atMost(Duration.ofMinutes(1)).until(() -> locked() && queries() >= 2);
        pods.calls.clear();
    }

    private void signal(boolean preparing) throws IOException {
        write("preparing", String.valueOf(preparing));
        Files.writeString(directory.resolve("signals"), "{}\n", StandardOpenOption.APPEND);
    }

    @Test
    void regularPodsEndBeforeCriticalOnesAndACanceledShutdownTakesTheLockAgain()
            throws IOException {
        start();
        assertEquals("--what=shutdown --mode=delay\n", Files.readString(directory.resolve("lock")));
        signal(true);
        await().until(() -> !locked());
        assertEquals(
                List.of(
                        "shutting down: true",
                        "web 26s",
                        "await 1",
                        "dns 4s",
                        "await 1",
                        "await 2",
                        "await report"),
                pods.calls);

        signal(false);
        await().until(this::locked);
        assertEquals("shutting down: false", pods.calls.getLast());
    }

    @Test
    void signalWithoutAShutdownAndStoppingTheAgentLeavePodsRunning() throws IOException {
        start();
        signal(false);
        await().until(() -> queries() >= 3);
        stop();
        assertEquals(List.of(), pods.calls);
    }

    @Test
    void limitThatLogindKeepsShortensTheRegularPodsTime() {
        assertEquals(
                new ShutdownConfig(Duration.ofSeconds(5), Duration.ofSeconds(4)),
                new ShutdownConfig(Duration.ofSeconds(30), Duration.ofSeconds(4))
                        .within(Duration.ofSeconds(5)));
    }
}
