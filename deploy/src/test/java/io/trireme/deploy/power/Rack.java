package io.trireme.deploy.power;

import static org.awaitility.Awaitility.await;

import com.codahale.metrics.MetricRegistry;

import io.trireme.chaos.disk.PowerCutDisk;
import io.trireme.common.ports.FreePorts;
import io.trireme.config.pki.ClusterPki;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;
import io.trireme.store.ratis.RatisStore;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.config.StoreTls;
import io.trireme.store.ratis.rows.RocksFiles;

import org.awaitility.core.ConditionFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;

/**
 * Store members in this process, each on a {@link PowerCutDisk}. A restart costs no JVM start. A
 * member without power can sync nothing, so closing it saves nothing.
 */
final class Rack implements AutoCloseable {
    private static final StoreLimits LIMITS = StoreLimits.DEFAULT.withSnapshotEntries(100);
    private static final StoreTimeouts TIMEOUTS =
            new StoreTimeouts(
                    Duration.ofMillis(500),
                    Duration.ofMillis(900),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(3),
                    Duration.ofMillis(10));

    private final Path root;
    private final Map<String, InetSocketAddress> peers = new TreeMap<>();
    private final Map<String, PowerCutDisk> disks = new TreeMap<>();
    private final Map<String, RatisStore> running = new ConcurrentSkipListMap<>();

    private Rack(Path root) {
        this.root = root;
    }

    /** Mounts empty disks, and starts no member. */
    static Rack mount(Path root, int size) throws IOException {
        // The JVM must not map RocksDB's code from a disk that goes away.
        new RocksFiles(root.resolve("native"), LIMITS).close();
        var rack = new Rack(root);
        var pki = ClusterPki.openOrCreate(root.resolve("pki"), Instant.now());
        var ports = new FreePorts(RandomGenerator.getDefault());
        for (int i = 1; i <= size; i++) {
            int port = ports.next();
            String id = "n" + i + "-" + port;
            pki.issueServer(id, List.of("127.0.0.1", "localhost"));
            rack.peers.put(id, new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port));
            rack.disks.put(id, PowerCutDisk.mount(root.resolve(id)));
        }
        return rack;
    }

    /** Waits for a condition, through the failures of calls during an election. */
    static ConditionFactory eventually(String what) {
        return await(what)
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(10))
                .dontCatchUncaughtExceptions()
                .ignoreExceptionsInstanceOf(StoreException.class);
    }

    List<String> ids() {
        return List.copyOf(peers.keySet());
    }

    List<String> others(String id) {
        return ids().stream().filter(other -> !other.equals(id)).toList();
    }

    PowerCutDisk disk(String id) {
        return disks.get(id);
    }

    RatisStore store(String id) {
        return running.get(id);
    }

    StoreConfig config(String id) {
        Path pki = root.resolve("pki");
        var tls =
                new StoreTls(
                        pki.resolve("raft-ca.crt"),
                        pki.resolve(id + "-raft.crt"),
                        pki.resolve(id + "-raft.key"));
        Path data = disk(id).directory().resolve("data");
        return new StoreConfig("power", id, peers, data, tls, LIMITS, TIMEOUTS);
    }

    /** Starts those that are not running. */
    void start(List<String> ids) {
        for (String id : ids) {
            if (!running.containsKey(id)) {
                running.put(id, RatisStore.open(config(id), new MetricRegistry()));
            }
        }
    }

    /** Starts all, unless a power cut makes a start fail. */
    void startUntil(CompletableFuture<Void> cut) {
        try {
            start(ids());
        } catch (RuntimeException e) {
            if (!cut.isDone()) {
                throw e;
            }
        }
    }

    void stop(List<String> ids) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            ids.stream()
                    .map(running::remove)
                    .filter(Objects::nonNull)
                    .map(store -> CompletableFuture.runAsync(store::close, threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    Optional<RatisStore> findLeader() {
        return running.values().stream()
                .filter(store -> store.status().role() == StoreStatus.Role.LEADER)
                .findFirst();
    }

    String awaitLeader() {
        return eventually("a leader")
                .until(() -> findLeader().flatMap(s -> s.status().leader()), Optional::isPresent)
                .orElseThrow();
    }

    /** Rolls a member's log, takes a checkpoint and purges the log, as a key rotation does. */
    void erase(String id) {
        eventually("an erasure").untilAsserted(() -> store(id).erase(store(id).currentRevision()));
    }

    @Override
    public void close() throws IOException {
        stop(ids());
        for (PowerCutDisk disk : disks.values()) {
            disk.close();
        }
    }
}
