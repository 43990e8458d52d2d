package io.trireme.benchmarks.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trireme.chaostests.cluster.RunningCommand;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

final class RunFolderTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** A run whose one member never ends. It prints the member's pid. */
    public static final class EndlessRun {
        public static void main(String[] arguments) throws IOException, InterruptedException {
            RunFolder.use(
                    Path.of(arguments[0]),
                    System.out,
                    _ -> {
                        Process member = RunFolder.startMember(new ProcessBuilder("sleep", "600"));
                        System.out.println(member.pid());
                        member.waitFor();
                    });
        }
    }

    @Test
    void aTerminatedRunLeavesNoMemberAndNoFiles(@TempDir Path parent) throws Exception {
        var command =
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        EndlessRun.class.getName(),
                        parent.toString());
        try (var run = RunningCommand.start(command, Map.of(), "")) {
            String pid = run.awaitLine(line -> line.matches("\\d+"), LIMIT).orElseThrow();
            var member = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();

            ProcessHandle.of(run.pid()).orElseThrow().destroy();

            String errors = run.await(LIMIT).err();
            assertFalse(errors.contains("Exception"), errors);
            assertFalse(member.isAlive());
        }
        try (var left = Files.list(parent)) {
            assertEquals(List.of(), left.toList());
        }
    }
}
