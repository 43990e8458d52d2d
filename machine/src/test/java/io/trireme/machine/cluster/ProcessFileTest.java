package io.trireme.machine.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

final class ProcessFileTest {
    @TempDir private Path folder;

    private final ProcessHandle self = ProcessHandle.current();

    private Optional<ProcessHandle> found(String content) throws IOException {
        Path file = folder.resolve("a.pid");
        Files.writeString(file, content);
        return new ProcessFile(file).find();
    }

    @Test
    void runningProcessIsFound() throws IOException {
        var file = new ProcessFile(folder.resolve("a.pid"));
        file.write(self);
        assertEquals(Optional.of(self), file.find());
        file.delete();
        assertTrue(file.find().isEmpty());
    }

    @Test
    @Tag("linux")
    void processThatNobodyAsksForHasEnded() throws IOException {
        // The shell becomes a program that never asks for its child.
        var parent = new ProcessBuilder("sh", "-c", "sleep 0.5 & echo $!; exec sleep 60").start();
        try {
            var child = ProcessHandle.of(Long.parseLong(parent.inputReader().readLine()));
            Awaitility.await().until(() -> !ProcessFile.runs(child.orElseThrow()));
            assertTrue(child.orElseThrow().isAlive());
            assertTrue(found(Long.toString(child.orElseThrow().pid())).isEmpty());
        } finally {
            parent.destroyForcibly();
        }
    }

    @Test
    void strangerWithTheSamePidIsNotFound() throws IOException {
        var started = self.info().startInstant().orElseThrow();
        assertTrue(found(self.pid() + " " + started.minus(Duration.ofSeconds(10))).isEmpty());
        assertTrue(found(self.pid() + " " + started.plus(Duration.ofSeconds(10))).isEmpty());
    }

    @Test
    void clockThatWasSetALittleLosesNoProcess() throws IOException {
        var started = self.info().startInstant().orElseThrow();
        assertEquals(
                Optional.of(self), found(self.pid() + " " + started.plus(Duration.ofSeconds(1))));
    }

    @Test
    void tornFileFindsNothing() throws IOException {
        assertTrue(found("").isEmpty());
        assertTrue(found("x y").isEmpty());
        assertTrue(found(self.pid() + " yesterday").isEmpty());
    }
}
