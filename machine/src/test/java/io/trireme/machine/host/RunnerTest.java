package io.trireme.machine.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

@Tag("linux")
final class RunnerTest {
    @Test
    void runnerResumesAsItsOwnBuildUntilThatIsDeleted(@TempDir Path root) throws Exception {
        Path build = Files.createDirectory(root.resolve("it's a $build"));
        Path jar = Files.createFile(build.resolve("a.jar"));
        String script =
                Runner.resumeScript(
                        program(build, "java"),
                        List.of("-Dx=a *"),
                        jar.toString(),
                        program(root, "installed"));

        assertEquals(
                "java|-Dx=a *|-cp|" + jar + "|io.trireme.deploy.Trireme|operation|run-tasks|",
                run(script));

        Files.delete(jar);
        assertEquals("installed|operation|run-tasks|", run(script));
    }

    private static Path program(Path directory, String name) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve(name), "#!/bin/sh\nprintf '%s|' " + name + " \"$@\"\n");
        assertTrue(file.toFile().setExecutable(true));
        return file;
    }

    private static String run(String script) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-c", script).redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, shell.waitFor(), output);
        return output;
    }
}
