package io.trireme.node.kubelet.stats;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

final class DirectoryUsageTest {
    @Test
    void endOfTheStartedWalksMeansThatTheirResultsAreKnown(@TempDir Path directory)
            throws IOException {
        Files.createFile(directory.resolve("f"));
        var walkMayBegin = new Semaphore(0);
        InstantSource clock =
                () -> {
                    walkMayBegin.acquireUninterruptibly();
                    return Instant.EPOCH;
                };
        try (var usage = new DirectoryUsage(clock, () -> 0)) {
            assertEquals(Optional.empty(), usage.find(directory));
            BooleanSupplier ended = usage.startedWalksEnded();
            assertFalse(ended.getAsBoolean());

            walkMayBegin.release();

            await().atMost(Duration.ofMinutes(1)).until(ended::getAsBoolean);
            assertEquals(2, usage.find(directory).orElseThrow().inodesUsed());
        }
    }
}
