package io.trireme.deploy.command.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

final class ScratchDirectoryTest {
    @Test
    void signalDeletesTheFilesAndIsTheOnlyError(@TempDir Path parent)
            throws IOException, InterruptedException {
        Process command =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                Reading.class.getName(),
                                parent.toString())
                        .start();
        try (var output = command.inputReader(UTF_8)) {
            assertEquals("reading", output.readLine());

            command.toHandle().destroy();

            command.waitFor(1, TimeUnit.MINUTES);
            assertEquals(143, command.exitValue());
            assertEquals(List.of("trireme: interrupted"), output.lines().toList());
            assertEquals(List.of(), List.of(parent.toFile().list()));
        } finally {
            command.destroyForcibly();
        }
    }

    /** A command that reads its directory until that fails. */
    static final class Reading {
        private Reading() {}

        public static void main(String[] args) {
            var out = new PrintWriter(System.out, true, UTF_8);
            Thread command = Thread.currentThread();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> delayExit(command)));
            try (var scratch = ScratchDirectory.create(Optional.of(Path.of(args[0])), out)) {
                out.println("reading");
                while (true) {
                    var _ = Files.size(scratch.path());
                }
            } catch (IOException e) {
                out.println(e);
            }
        }

        private static void delayExit(Thread command) {
            while (command.getState() == Thread.State.RUNNABLE) {
                Thread.onSpinWait();
            }
        }
    }
}
