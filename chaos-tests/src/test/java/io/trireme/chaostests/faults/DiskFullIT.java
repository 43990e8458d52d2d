package io.trireme.chaostests.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.machines.Network;
import io.trireme.chaostests.machines.SmallDisk;
import io.trireme.chaostests.machines.StoreCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A server's disk is full or read-only, and later works again. */
@Tag("chaos")
@Tag("root")
final class DiskFullIT {
    private static final int SIZE_MEBIBYTES = 200;
    private static final int EXIT_DISK_FULL = 75;
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private interface Fault {
        void run(StoreCluster cluster, SmallDisk disk) throws IOException, InterruptedException;
    }

    @Test
    void fullDiskStopsItsServerAloneAndLosesNothing() throws Exception {
        onSmallDisk(DiskFullIT::fill);
    }

    @Test
    void readOnlyDiskStopsItsServerAloneAndLosesNothing() throws Exception {
        onSmallDisk(DiskFullIT::turnReadOnly);
    }

    private static void onSmallDisk(Fault fault) throws Exception {
        Path root = Files.createTempDirectory("trireme-store-");
        try (var cluster = StoreCluster.prepare(root, 3, Network.LOOPBACK);
                var disk = SmallDisk.mount(cluster.data("server-2"), SIZE_MEBIBYTES)) {
            try {
                cluster.startAll();
                fault.run(cluster, disk);
            } finally {
                // The file system cannot be unmounted while it is in use.
                if (cluster.isRunning("server-2")) {
                    cluster.kill("server-2");
                }
            }
        }
    }

    private static void turnReadOnly(StoreCluster cluster, SmallDisk disk)
            throws IOException, InterruptedException {
        try (var scenario = FaultScenario.start("disk-read-only", cluster)) {
            scenario.during("the disk of server-2 is read-only", disk::turnReadOnly);
            var end = cluster.awaitEnd("server-2", LIMIT);
            assertEquals(70, end.exit(), end::describe);
            scenario.during(
                    "the disk is mounted again and the server is restarted",
                    () -> {
                        disk.remount();
                        cluster.start("server-2");
                        cluster.awaitReady(List.of("server-2"));
                    });
            scenario.judge();
        }
    }

    private static void fill(StoreCluster cluster, SmallDisk disk)
            throws IOException, InterruptedException {
        try (var scenario = FaultScenario.start("disk-full", cluster)) {
            scenario.during("the disk of server-2 is full", disk::fill);
            var end = cluster.awaitEnd("server-2", LIMIT);
            assertFull(end);
            System.out.printf(
                    "disk-full: server-2 ended with %d: %s%n", end.exit(), end.err().strip());
            scenario.during(
                    "it is started while the disk is still full",
                    () -> {
                        cluster.start("server-2");
                        assertFull(cluster.awaitEnd("server-2", LIMIT));
                    });
            scenario.during(
                    "there is room again and it is restarted",
                    () -> {
                        disk.free();
                        cluster.start("server-2");
                        cluster.awaitReady(List.of("server-2"));
                    });
            scenario.judge();
        }
    }

    private static void assertFull(Result end) {
        assertEquals(EXIT_DISK_FULL, end.exit(), end::describe);
        assertTrue(end.err().contains("is full"), end::describe);
    }
}
