package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.deployment;
import static io.trireme.controllers.TestObjects.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.election.ElectionConfig;
import io.trireme.scheduler.Scheduler;
import io.trireme.scheduler.SchedulerConfig;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

class ControllerManagerTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void standbyTakesOverAtOnceWhenTheLeaderCloses() {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
        var leader = cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
        eventually(() -> assertTrue(leader.leadership().leading()));
        try (var standby = cluster.openManager(ControllerManagerConfig.of("b", "PEM"))) {
            eventually(() -> assertEquals(List.of(), standby.informers().unsynced()));
            leader.close();
            cluster.server.add(deployment("web", 2, "img:1"));

            eventually(() -> shop.assertComplete("web", 2));

            assertTrue(standby.leadership().leading());
            leader.close();
        }
    }

    /** As during an upgrade, when the new controllers ask an old server. */
    @Test
    void kindThatAnOlderServerLacksKeepsNoOtherControllerWaiting() {
        cluster.server.intercept(call -> {
            if (call.pathAndQuery().contains("/resourceclaims")
                    || call.pathAndQuery().contains("/validatingadmissionpolicies")) {
                throw new ApiClientException(
                        new ApiStatus(404, "NotFound", "no such kind", Optional.empty()));
            }
        });
        cluster.server.add(namespace("shop"));
        cluster.server.add(deployment("web", 2, "img:1"));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertEquals(2, shop.pods().size()));
        }
    }

    @Test
    void neitherComponentTakesItsLeaseUntilItsInformersHaveLoaded() {
        var busy = new AtomicBoolean(true);
        rejectPods(429, busy);
        try (var manager = cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
                var scheduler = openScheduler(manager)) {
            eventually(() -> assertTrue(watches("/api/v1/pods") >= 2));
            assertTrue(manager.isLoading() && scheduler.isLoading());
            assertEquals(List.of(), cluster.server.stored(Lease.class));

            busy.set(false);

            eventually(() ->
                    assertTrue(manager.leadership().leading() && scheduler.leadership().leading()));
        }
    }

    @Test
    void leadersThatCannotReadPodsAreStalled() {
        rejectPods(403, new AtomicBoolean(true));
        try (var manager = cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
                var scheduler = openScheduler(manager)) {
            eventually(() -> {
                for (var stall : List.of(manager.findStall(), scheduler.findStall())) {
                    assertTrue(
                            stall.orElse("").matches(".*cannot list or watch .*pods.*not now.*"),
                            stall::toString);
                }
            });
        }
    }

    private void rejectPods(int code, AtomicBoolean enabled) {
        cluster.server.intercept(call -> {
            if (enabled.get() && call.pathAndQuery().startsWith("/api/v1/pods?")) {
                throw new ApiClientException(new ApiStatus(code, "", "not now", Optional.empty()));
            }
        });
    }

    private Scheduler openScheduler(ControllerManager manager) {
        return Scheduler.open(
                SchedulerConfig.of(ElectionConfig.of("kube-system", SchedulerConfig.LEASE, "a")),
                cluster.client,
                manager.informers(),
                InstantSource.system(),
                RandomGenerator.getDefault(),
                new MetricRegistry());
    }

    /** A large cluster's pods are most of what a server holds. */
    @Test
    void managerSchedulerAndGarbageCollectorShareOneWatchOfPods() {
        try (var manager = cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
                var scheduler = openScheduler(manager)) {
            eventually(() -> assertTrue(scheduler.leadership().leading()));
            // The last of those that only the garbage collector reads.
            eventually(() -> assertEquals(1, watches("/apis/example.com/v1/widgets")));

            assertEquals(1, watches("/api/v1/pods"));
        }
    }

    private long watches(String path) {
        return cluster.server.calls().stream()
                .filter(call -> call.pathAndQuery().startsWith(path + "?"))
                .filter(call -> call.pathAndQuery().contains("watch=true"))
                .count();
    }

    @Test
    void everyWriteOfALeaderCarriesItsFence() {
        cluster.server.add(namespace("shop"));
        cluster.server.add(deployment("web", 2, "img:1"));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertEquals(2, shop.pods().size()));
            var unfenced =
                    cluster.server.calls().stream()
                            .filter(call -> !call.readOnly())
                            .filter(call -> !call.pathAndQuery().contains("/leases"))
                            // Who leads is told of terms that are over, too.
                            .filter(call -> !call.pathAndQuery().contains("/kube-system/events"))
                            .filter(call -> !call.headers().containsKey("trireme-fence"))
                            .toList();
            assertEquals(List.of(), unfenced);
        }
    }
}
