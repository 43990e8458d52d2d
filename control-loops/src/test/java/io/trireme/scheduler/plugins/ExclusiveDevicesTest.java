package io.trireme.scheduler.plugins;

import static io.trireme.controllers.device.TestDevices.ONE_GPU;
import static io.trireme.controllers.device.TestDevices.claim;
import static io.trireme.controllers.device.TestDevices.gpuClass;
import static io.trireme.controllers.device.TestDevices.object;
import static io.trireme.controllers.device.TestDevices.slice;
import static io.trireme.scheduler.plugins.PluginCluster.claiming;
import static io.trireme.scheduler.plugins.PluginCluster.eventually;
import static io.trireme.scheduler.plugins.PluginCluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiUnreachableException;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.scheduler.LaggingWatch;
import io.trireme.scheduler.Scheduler;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerPolicy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The claims {@code p} and {@code q} compete for the only device, and never both get it. */
class ExclusiveDevicesTest {
    private static final String TAKEN = "too few free devices";

    private final PluginCluster cluster = new PluginCluster();
    private final LaggingWatch claimWatch = new LaggingWatch(cluster.server(), "resourceclaims");

    /** Allocations of {@code p} that timed out for the scheduler, and may still arrive. */
    private final List<ApiCall> delayed = new CopyOnWriteArrayList<>();

    @BeforeEach
    void addDevice() {
        cluster.add(
                node("n1", 1),
                gpuClass(""),
                slice("n1", "{name: a}"),
                claim("p", ONE_GPU),
                claim("q", ONE_GPU));
    }

    @AfterEach
    void close() {
        claimWatch.gate.release();
        cluster.close();
    }

    @Test
    void allocationThatTheInformerLacksBlocksOtherProfilesToo() throws InterruptedException {
        startWithStaleClaims();
        cluster.add(claiming("p"));
        cluster.awaitOutcome("p", "n1");

        Pod other = claiming("q");
        other.getSpec().setSchedulerName("other");
        cluster.add(other);

        cluster.awaitMessage("q", TAKEN);
        assertEquals(List.of("p"), holders());
    }

    @Test
    void claimThatIsStillBeingCreatedHoldsItsDevice() throws InterruptedException {
        startWithStaleClaims();
        cluster.add(
                object(
                        Pod.class,
                        "e",
                        "containers: [{name: c, image: i, resources: {requests: {deviceclass.resource.kubernetes.io/gpu: '1'}}}]"),
                claiming("q"));

        cluster.awaitMessage("q", TAKEN);
        claimWatch.gate.release();
        cluster.awaitOutcome("e", "n1");
        assertEquals(1, holders().size());
    }

    @Test
    void newLeaderWithAStaleInformerWaits() throws InterruptedException {
        cluster.start();
        try (Scheduler first = cluster.scheduler()) {
            eventually(() -> assertTrue(first.leadership().leading()));
            startWithStaleClaims();
            cluster.add(claiming("p"));
            cluster.awaitOutcome("p", "n1");
        }

        cluster.add(claiming("q"));

        cluster.awaitMessage("q", "the cache does not show all allocated devices yet");
        claimWatch.gate.release();
        cluster.awaitMessage("q", TAKEN);
        assertEquals(List.of("p"), holders());
    }

    @Test
    void writeOfUnknownOutcomeKeepsTheDeviceBeyondItsPod() throws InterruptedException {
        leaveAllocationInDoubt();

        assertEquals(200, deliverDelayed());
        assertEquals(List.of("p"), holders());
    }

    @Test
    void deviceIsFreedOnceTheWriteCanNoLongerArrive() throws InterruptedException {
        leaveAllocationInDoubt();

        cluster.server().clearInterceptors();

        cluster.awaitOutcome("q", "n1");
        assertEquals(409, deliverDelayed());
        assertEquals(List.of("q"), holders());
    }

    @Test
    void writeOfAFormerLeaderIsFenced() throws InterruptedException {
        leaveAllocationInDoubt();

        cluster.stop();
        cluster.start();

        cluster.awaitOutcome("q", "n1");
        assertEquals(409, deliverDelayed());
        assertEquals(List.of("q"), holders());
    }

    private void leaveAllocationInDoubt() throws InterruptedException {
        Thread test = Thread.currentThread();
        cluster.server()
                .intercept(call -> {
                    boolean lost =
                            call.pathAndQuery()
                                    .contains(
                                            delayed.isEmpty()
                                                    ? "/resourceclaims/p/status"
                                                    : "/resourceclaims/p");
                    if (lost && !Thread.currentThread().equals(test)) {
                        delayed.add(call);
                        throw ApiUnreachableException.outcomeUnknown("timeout", new IOException());
                    }
                });
        cluster.add(claiming("p"));
        cluster.start();
        eventually(() -> assertTrue(delayed.size() > 1));
        cluster.remove("p");
        cluster.add(claiming("q"));
        cluster.awaitMessage("q", TAKEN);
        assertEquals(List.of(), holders());
    }

    private int deliverDelayed() throws InterruptedException {
        return cluster.server().call(delayed.getFirst()).status();
    }

    private void startWithStaleClaims() throws InterruptedException {
        var profiles =
                Stream.of(Profile.DEFAULT_NAME, "other")
                        .map(DefaultPlugins.registry()::defaultProfile)
                        .toList();
        var policy =
                new SchedulerPolicy(
                        profiles, List.of(), Duration.ofMillis(200), Duration.ofMillis(200));
        cluster.start(config -> config.withPolicy(policy), claimWatch);
        eventually(() -> assertFalse(cluster.scheduler().isLoading()));
        claimWatch.gate.acquire();
    }

    private List<String> holders() {
        return cluster.server().stored(ResourceClaim.class).stream()
                .filter(ResourceClaim::allocated)
                .map(ResourceClaim::name)
                .toList();
    }
}
