package io.trireme.chaos.targets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

final class LocalProcessesTest {
    @Test
    void onlyARunningProcessGetsAPidFile(@TempDir Path cluster) throws Exception {
        Path run = Files.createDirectory(cluster.resolve("run"));
        var processes = new LocalProcesses(cluster);

        processes.register("exited", new ProcessBuilder("true").start().onExit().get().toHandle());
        processes.register("running", ProcessHandle.current());

        assertEquals(List.of(run.resolve("running.pid")), Directories.list(run));
        assertEquals(Optional.of(ProcessHandle.current()), processes.find("running"));
    }
}
