package io.trireme.server.roles;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.Fence;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.config.store.FixedMembers;
import io.trireme.election.ElectionConfig;
import io.trireme.election.LeaderElector;
import io.trireme.election.LeadershipListener;
import io.trireme.election.TakeoverCause;
import io.trireme.store.health.Health;
import io.trireme.store.health.Symptom;
import io.trireme.store.watch.HealthFeed;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Two electors, of which s1 leads and turns unhealthy. The Lease outlasts the test. */
final class HealthWatchTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final SortedMap<String, Symptom> unhealthy = new ConcurrentSkipListMap<>();
    private final Map<String, HealthFeed> feeds = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService probes = Executors.newSingleThreadScheduledExecutor();

    @BeforeEach
    void probe() {
        var _ =
                probes.scheduleWithFixedDelay(
                        () ->
                                feeds.values()
                                        .forEach(feed -> feeds.keySet().forEach(feed::responded)),
                        0,
                        50,
                        TimeUnit.MILLISECONDS);
    }

    @AfterEach
    void close() {
        probes.close();
        server.close();
    }

    @Test
    void standbyTakesTheLeaseThatAnUnhealthyLeaderCannotRelease() {
        server.intercept(call -> {
            if (!unhealthy.isEmpty() && call.headers().get("user-agent").equals("s1")) {
                throw ApiUnreachableException.withoutEffect("the disk is stalled", null);
            }
        });
        try (var first = open("s1")) {
            await().atMost(LIMIT).until(() -> first.leadership().leading());
            try (var second = open("s2")) {
                unhealthy.put("s1", new Symptom(Symptom.Kind.DISK, "stalled"));
                publish();

                await().atMost(LIMIT)
                        .until(() ->
                                second.leadership().leading() && !first.leadership().leading());
                assertEquals(
                        Optional.of(TakeoverCause.UNHEALTHY),
                        TakeoverCause.find(server.stored(Lease.class).getFirst()));
            }
        }
    }

    @Test
    void unhealthyLeaderReleasesTheLeaseAndTakesItOnlyAfterItsRecovery() {
        try (var first = open("s1")) {
            await().atMost(LIMIT).until(() -> first.leadership().leading());

            unhealthy.put("s1", new Symptom(Symptom.Kind.DISK, "slow"));
            publish();
            await().atMost(LIMIT)
                    .during(Duration.ofSeconds(1))
                    .until(() -> !first.leadership().leading());

            unhealthy.clear();
            publish();
            await().atMost(LIMIT).until(() -> first.leadership().leading());
        }
    }

    private void publish() {
        feeds.forEach((name, feed) -> feed.publish(new Health(name, unhealthy, true)));
    }

    private LeaderElector open(String name) {
        feeds.put(name, new HealthFeed(Health.initial(name)));
        Duration lease = Duration.ofHours(1);
        var members = new FixedMembers(List.of());
        var rivals =
                new OtherServers(
                        name,
                        new RolePreference(0, 2),
                        members,
                        new SilenceWatch(name, lease, members::all, feeds.get(name)),
                        new HealthWatch(feeds.get(name)));
        return LeaderElector.open(
                new ElectionConfig(
                        "kube-system",
                        "test",
                        name,
                        lease,
                        lease.dividedBy(2),
                        Duration.ofMillis(100),
                        rivals),
                new ApiClient(server).withUserAgent(name),
                InstantSource.system(),
                new Random(),
                new MetricRegistry(),
                new LeadershipListener() {
                    @Override
                    public void started(Fence fence) {}

                    @Override
                    public void stopped() {}
                });
    }
}
