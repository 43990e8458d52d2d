package io.trireme.chaostests.faults;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaos.targets.SkewedClock;
import io.trireme.chaostests.cluster.SharedFixture;
import io.trireme.chaostests.machines.FsyncDelay;
import io.trireme.chaostests.machines.Network;
import io.trireme.chaostests.machines.StoreCluster;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Three servers for all tests of a class. A failed test leaves their logs behind. */
final class FaultCluster implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final Duration REPAIR_LIMIT = Duration.ofMinutes(3);

    private final Network network;
    private final Preparation preparation;
    private final Map<String, SkewedClock> clocks = new TreeMap<>();
    private final Map<String, FsyncDelay> fsyncs = new TreeMap<>();
    private StoreCluster cluster;
    private boolean expectsRepairs;

    /** What is done to servers before their first start. */
    interface Preparation {
        void prepare(FaultCluster servers) throws IOException, InterruptedException;
    }

    private FaultCluster(Network network, Preparation preparation) {
        this.network = network;
        this.preparation = preparation;
    }

    static FaultCluster on(Network network) {
        return new FaultCluster(network, _ -> {});
    }

    /** Servers may repair themselves. In all other clusters that fails the test. */
    static FaultCluster withRepairs() {
        return new FaultCluster(Network.LOOPBACK, FaultCluster::allowRepairs);
    }

    /** Each server has a clock that can be set. */
    static FaultCluster withClocks() {
        return new FaultCluster(Network.LOOPBACK, FaultCluster::addClocks);
    }

    /** Each server has an fsync that can be slowed down. */
    static FaultCluster withFsyncDelays() {
        return new FaultCluster(Network.LOOPBACK, FaultCluster::addFsyncDelays);
    }

    /** Each server has a network, a clock and an fsync of its own. */
    static FaultCluster withAll() {
        return new FaultCluster(
                Network.NAMESPACES,
                servers -> {
                    servers.addClocks();
                    servers.addFsyncDelays();
                });
    }

    /** As {@link #withAll}, on disks that can lose power. */
    static FaultCluster withAllOnPowerCutDisks() {
        return new FaultCluster(
                Network.NAMESPACES,
                servers -> {
                    servers.addClocks();
                    servers.addFsyncDelays();
                    servers.addDisks();
                });
    }

    private void addDisks() throws IOException {
        for (String server : cluster.servers()) {
            cluster.mountPowerCutDisk(server);
        }
    }

    private void addClocks() throws IOException, InterruptedException {
        for (String server : cluster.servers()) {
            var clock = SkewedClock.make(cluster.folder(server).resolve("clock"));
            clocks.put(server, clock);
            cluster.preload(server, clock.preload());
        }
    }

    private void addFsyncDelays() throws IOException, InterruptedException {
        for (String server : cluster.servers()) {
            var fsync = FsyncDelay.make(cluster.folder(server).resolve("fsync"));
            fsyncs.put(server, fsync);
            cluster.preload(server, fsync.preload());
        }
    }

    StoreCluster cluster() {
        return cluster;
    }

    SkewedClock clock(String server) {
        return clocks.get(server);
    }

    FsyncDelay fsync(String server) {
        return fsyncs.get(server);
    }

    void restart(String server) throws IOException, InterruptedException {
        cluster.start(server);
        cluster.awaitReady(List.of(server));
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        SharedFixture.stop(context);
        cluster = StoreCluster.prepare(Files.createTempDirectory("trireme-store-"), 3, network);
        try {
            preparation.prepare(this);
            cluster.startAll();
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        // A repair would hide the damage that a crash or a power cut must not cause.
        List<String> repaired = expectsRepairs ? List.of() : repairedServers();
        if (context.getExecutionException().isPresent() || !repaired.isEmpty()) {
            cluster.copyLogs(
                    Path.of(
                            "target/cluster-logs",
                            context.getRequiredTestClass().getSimpleName(),
                            context.getRequiredTestMethod().getName()));
        }
        assertEquals(List.of(), repaired, "servers that repaired themselves");
    }

    /** From now on, a server that repairs itself does not fail the test. */
    void allowRepairs() {
        expectsRepairs = true;
    }

    void awaitRepair(String server) throws IOException, InterruptedException {
        awaitRepairRecord(server, "stage=DONE");
        cluster.awaitReady(List.of(server));
        try (var report = cluster.report(server)) {
            assertTrue(report.lastRepair().isAfter(Instant.EPOCH));
        }
        try (var peer = cluster.report("server-1")) {
            await().atMost(REPAIR_LIMIT)
                    .until(() -> peer.clusterStatus().contains(server + " began a self-repair"));
        }
        assertTrue(repairedServers().contains(server));
    }

    void awaitRepairRecord(String server, String start) {
        await().atMost(REPAIR_LIMIT)
                .pollInterval(Duration.ofMillis(10))
                .failFast(server + " exited", () -> !cluster.isRunning(server))
                .until(() -> mark(cluster.data(server), "repair").matches("(?s)" + start + ".*"));
    }

    /**
     * The text of a mark in a member's record, or nothing. It is a file of its own until an empty
     * member has learned the cluster's version.
     */
    static String mark(Path data, String name) throws IOException {
        try {
            return Files.exists(data.resolve(name))
                    ? Files.readString(data.resolve(name))
                    : Files.readAllLines(data.resolve("member")).stream()
                            .filter(line -> line.startsWith(name + " "))
                            .map(line -> line.substring(name.length() + 1) + "\n")
                            .collect(Collectors.joining());
        } catch (NoSuchFileException _) {
            return ""; // The directory is empty, or its marks are being converted.
        }
    }

    /** Reads the record beside the data directory, which a wipe or a power cut does not reach. */
    List<String> repairedServers() {
        return cluster.servers().stream()
                .filter(server -> Files.exists(cluster.folder(server).resolve("data.last-repair")))
                .toList();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }
}
