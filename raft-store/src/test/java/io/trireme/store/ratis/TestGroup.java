package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;

import com.codahale.metrics.MetricRegistry;

import io.trireme.common.ports.FreePorts;
import io.trireme.store.ClusterVersion;
import io.trireme.store.StoreStatus;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.config.StoreTls;
import io.trireme.store.ratis.config.StoreUpkeep;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;

/** Three members on loopback in one process, with files in a folder. */
public final class TestGroup implements AutoCloseable {
    /** So long would a leader hold up a test that waited for a successor in vain. */
    static final Duration HAND_ON_MAX = Duration.ofMinutes(1);

    private static final StoreTimeouts TIMEOUTS =
            new StoreTimeouts(
                    StoreTimeouts.DEFAULT.electionTimeoutMin(),
                    StoreTimeouts.DEFAULT.electionTimeoutMax(),
                    StoreTimeouts.DEFAULT.attempt(),
                    StoreTimeouts.DEFAULT.request(),
                    HAND_ON_MAX);

    private final Path folder;
    private final TestAuthority authority;
    private final StoreLimits limits;
    private final StoreUpkeep upkeep;
    private final Map<String, InetSocketAddress> peers = new TreeMap<>();
    private final Map<String, StoreTls> certificates = new TreeMap<>();
    private final Map<String, InetSocketAddress> joining = new TreeMap<>();
    private final Map<String, RatisStore> stores = new TreeMap<>();
    private final Set<String> waiting = new HashSet<>();
    private StoreTimeouts timeouts = TIMEOUTS;

    public TestGroup(Path folder, StoreLimits limits, int size) {
        this(folder, limits, StoreUpkeep.DEFAULT, size);
    }

    public TestGroup(Path folder, StoreLimits limits, StoreUpkeep upkeep, int size) {
        this.folder = folder;
        this.upkeep = upkeep;
        this.limits = limits;
        this.authority = new TestAuthority(folder.resolve("pki"), "test");
        for (int port : freePorts(size)) {
            String id = "n" + (peers.size() + 1) + "-" + port;
            peers.put(id, new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port));
            certificates.put(id, authority.issue(id));
        }
    }

    /** For tests without faults, in which the default deadlines would only measure the machine. */
    public TestGroup withLongDeadlines() {
        timeouts =
                new StoreTimeouts(
                        TIMEOUTS.electionTimeoutMin(),
                        TIMEOUTS.electionTimeoutMax(),
                        Duration.ofSeconds(20),
                        Duration.ofMinutes(1),
                        HAND_ON_MAX);
        return this;
    }

    /** A member that is never opened, for its certificate. */
    public static StoreConfig alone(Path folder, StoreTls tls) {
        return new StoreConfig("test", "m", Map.of("m", new InetSocketAddress(0)), folder, tls);
    }

    /** Ports that stay ours while nobody listens on them. */
    public static List<Integer> freePorts(int count) {
        var ports = new FreePorts(RandomGenerator.getDefault());
        List<Integer> found = new ArrayList<>();
        try {
            while (found.size() < count) {
                found.add(ports.next());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }

    public List<String> ids() {
        return List.copyOf(peers.keySet());
    }

    /** One who is no member yet, at a free port. */
    public String newcomer() {
        int port = freePorts(1).getFirst();
        String id = "n" + (peers.size() + joining.size() + 1) + "-" + port;
        certificates.put(id, authority.issue(id));
        moveTo(id, port);
        return id;
    }

    /**
     * From its next start on, a member listens at another port, and joins if its folder is empty.
     */
    void moveTo(String id, int port) {
        joining.put(id, new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port));
    }

    /** Where the others reach a member. */
    public String address(String id) {
        InetSocketAddress address = joining.getOrDefault(id, peers.get(id));
        return address.getHostString() + ":" + address.getPort();
    }

    public StoreConfig config(String id) {
        if (joining.containsKey(id)) {
            return config(id, Map.of(id, joining.get(id))).joining(Optional.of(clientUrl(id)));
        }
        return config(id, peers);
    }

    public String clientUrl(String id) {
        return "https://" + id + ".test:2379";
    }

    private StoreConfig config(String id, Map<String, InetSocketAddress> peers) {
        return new StoreConfig(
                        "test-" + folder.getFileName(),
                        id,
                        peers,
                        dataFolder(id),
                        certificates.get(id),
                        limits,
                        timeouts)
                .with(upkeep);
    }

    Path dataFolder(String id) {
        return folder.resolve(id);
    }

    public RatisStore open(String id) {
        RatisStore store = RatisStore.open(config(id), new MetricRegistry());
        stores.put(id, store);
        return store;
    }

    /** A new group has its cluster version afterwards, so that no later entry is a surprise. */
    public TestGroup openAll() {
        boolean fresh =
                ids().stream().allMatch(id -> Files.notExists(dataFolder(id).resolve("raft")));
        ids().forEach(this::open);
        awaitLeader();
        if (fresh) {
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(20))
                    .until(() ->
                            open().stream()
                                    .map(RatisStore::clusterVersion)
                                    .allMatch(ClusterVersion.CURRENT::equals));
        }
        return this;
    }

    public RatisStore store(String id) {
        return stores.get(id);
    }

    /** One that belongs to no group; it is none of the open ones until it is taken in. */
    public RatisStore openWaiting(String id) {
        joining.putIfAbsent(id, peers.get(id));
        waiting.add(id);
        return open(id);
    }

    /** A member that waited is one of the open ones now. */
    public void takenIn(String id) {
        waiting.remove(id);
    }

    /** A member that was removed and closed. */
    public void forget(String id) {
        waiting.remove(id);
        stores.remove(id);
    }

    List<String> openIds() {
        return stores.keySet().stream().filter(id -> !waiting.contains(id)).toList();
    }

    List<RatisStore> open() {
        return openIds().stream().map(stores::get).toList();
    }

    public void close(String id) {
        stores.remove(id).close();
    }

    /** The leader that all open members know. */
    public String awaitLeader() {
        return await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> {
                            var leaders =
                                    open().stream()
                                            .map(store -> store.status().leader().orElse(""))
                                            .distinct()
                                            .toList();
                            return leaders.size() == 1 && stores.containsKey(leaders.getFirst())
                                    ? leaders.getFirst()
                                    : "";
                        },
                        leader ->
                                !leader.isEmpty()
                                        && stores.get(leader).status().role()
                                                == StoreStatus.Role.LEADER);
    }

    public String follower() {
        String leader = awaitLeader();
        return openIds().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    }

    /** All at once, as a whole cluster stops. */
    @Override
    public void close() {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            stores.values().forEach(store -> threads.execute(store::close));
        }
        stores.clear();
    }
}
