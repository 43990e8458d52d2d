package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.deployment;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.TestObjects.node;
import static io.trireme.controllers.TestObjects.nodeLease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.time.InstantSource.system;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.Fence;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.daemonset.DaemonSetLoop;
import io.trireme.controllers.deployment.DeploymentLoop;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.TerminatingNamespaces;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;

class StandbyWarmUpTest {
    private final FakeCluster cluster = new FakeCluster();
    private final MetricRegistry metrics = new MetricRegistry();
    private final SharedInformers informers =
            new SharedInformers(cluster.client, new Random(1), metrics);
    private final WorkQueue<String> queue = new WorkQueue<>("test", metrics);
    private final StandbyWarmUp rehearsal =
            new StandbyWarmUp(
                    List.of(), cluster.client, new ObjectKey("kube-node-lease", "n1"), system());

    @AfterEach
    void close() {
        informers.close();
        queue.close();
        cluster.close();
    }

    /** Or two leaders would work, and the next one would find nothing to do. */
    @Test
    void standbyAsksNothingWritesNothingAndKeepsItsWork() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        cluster.server.add(deployment("web", 2, "img:1"));
        var caches = new RequiredInformers(informers);
        var controller =
                controller(DeploymentLoop.of(ClusterCaches.of(caches), 1, metrics), caches);
        informers.start();
        assertTrue(informers.awaitSynced(Duration.ofSeconds(10)));
        var opened = cluster.server.calls();

        rehearsal.rehearse(controller);

        assertEquals(opened, cluster.server.calls());
        var term =
                ControllerTerm.begin(
                        List.of(controller),
                        cluster.client,
                        new Fence("kube-system", "test", "1"),
                        system(),
                        metrics);
        // The server knows no such term and refuses it: that the leader tries is enough here.
        eventually(() ->
                assertTrue(
                        cluster.server.calls().stream()
                                .anyMatch(StandbyWarmUpTest::makesReplicaSet)));
        term.end();
    }

    @Test
    void leaseIsWrittenWithoutEffectAsSoonAsThereIsOne() throws InterruptedException {
        assertFalse(rehearsal.write());
        cluster.server.add(nodeLease("n1"));
        long revision = cluster.server.revision();

        assertTrue(rehearsal.write());

        assertEquals("PUT", cluster.server.calls().getLast().method());
        assertEquals(revision, cluster.server.revision());
    }

    /** Such as a webhook that can't bear a dry run. */
    @Test
    void writeThatTheServerRefusesIsNotTriedForEver() throws InterruptedException {
        cluster.server.add(nodeLease("n1"));
        cluster.server.intercept(call -> {
            if (call.method().equals("PUT")) {
                throw new ApiClientException(ApiStatus.badRequest("on purpose"));
            }
        });

        assertTrue(rehearsal.write());
    }

    @Test
    void whatCannotBeDoneKeepsNothingElse() throws InterruptedException {
        var met = new ArrayList<String>();
        queue.add("a");
        queue.add("b");
        var controller =
                controller(key -> {
                    met.add(key);
                    throw ApiUnreachableException.withoutEffect("on purpose", null);
                });

        rehearsal.rehearse(controller);

        assertEquals(List.of("a", "b"), met);
        assertEquals(2, queue.depth());
        assertEquals(0, queue.failures("a"));
    }

    /** A back-off that a rehearsal began would have the next leader wait. */
    @Test
    void nothingIsRememberedOfAFailedPodThatWasNotReplaced() throws InterruptedException {
        cluster.server.add(node("n1"));
        cluster.server.add(DaemonSetControllerTest.agent());
        var caches = new RequiredInformers(informers);
        ControlLoop loop = DaemonSetLoop.of(ClusterCaches.of(caches), caches, 1, metrics);
        informers.start();
        Instant now = Instant.now();
        var term = new LeaderTerm(cluster.client, EventRecorder.NONE, () -> now, () -> now);
        try (var _ = loop.start(term)) {
            eventually(() -> assertEquals(1, cluster.server.stored(Pod.class).size()));
        }
        Pod pod = cluster.server.stored(Pod.class).getFirst();
        Pod failed = new PodBuilder(pod).withNewStatus().withPhase("Failed").endStatus().build();
        String revision =
                cluster.client
                        .resource(Pod.class)
                        .updateStatus(failed)
                        .getMetadata()
                        .getResourceVersion();
        assertTrue(informers.informer(Pod.class).awaitRevision(revision, Duration.ofSeconds(10)));

        rehearsal.rehearse(controller(loop, caches));

        try (var _ = loop.start(term)) {
            eventually(() ->
                    assertTrue(
                            cluster.server.calls().stream()
                                    .anyMatch(call -> call.method().equals("DELETE"))));
        }
    }

    @Test
    void controllerThatCannotRehearseKeepsNoOtherFromIt() throws InterruptedException {
        queue.add("a");
        var met = new ArrayList<String>();
        var broken =
                QueueLoop.<String>of(
                        "broken",
                        1,
                        queue,
                        _ -> {
                            throw new IllegalStateException("on purpose");
                        });

        rehearsal.rehearse(controller(broken, new RequiredInformers(informers)));
        rehearsal.rehearse(controller(met::add));

        assertEquals(List.of("a"), met);
    }

    /** A term that begins would wait for the rest. */
    @Test
    void closedRehearsalEndsWithTheStepUnderWay() throws InterruptedException {
        queue.add("a");
        queue.add("b");
        var met = new ArrayList<String>();
        var rehearsing = new CountDownLatch(1);
        var goOn = new CountDownLatch(1);
        var controller =
                controller(key -> {
                    met.add(key);
                    rehearsing.countDown();
                    awaitInterrupted(goOn);
                });
        var started =
                new StandbyWarmUp(
                        List.of(controller), cluster.client, new ObjectKey("a", "b"), system());
        started.start();
        rehearsing.await();

        started.close();

        controller.idle().acquire();
        assertEquals(List.of("a"), met);
    }

    /** Leaves the interrupt to whoever looks next, as work does that never waits. */
    private static void awaitInterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void controllerRehearsesWhenItsFirstWorkComes() throws InterruptedException {
        var rehearsed = new CountDownLatch(1);
        var started =
                new StandbyWarmUp(
                        List.of(controller(_ -> rehearsed.countDown())),
                        cluster.client,
                        new ObjectKey("a", "b"),
                        system());
        started.start();

        queue.add("a");

        assertTrue(rehearsed.await(60, SECONDS));
        started.close();
    }

    /** Two at once would have the same key. */
    @Test
    void termBeginsWhenTheStepThatIsRehearsedHasEnded() throws InterruptedException {
        var rehearsing = new CountDownLatch(1);
        var goOn = new CountDownLatch(1);
        queue.add("a");
        var controller =
                controller(_ -> {
                    rehearsing.countDown();
                    goOn.await();
                });
        var thread =
                Thread.startVirtualThread(() -> {
                    try {
                        rehearsal.rehearse(controller);
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                });
        rehearsing.await();

        var term =
                ControllerTerm.begin(
                        List.of(controller),
                        cluster.client,
                        new Fence("kube-system", "test", "1"),
                        system(),
                        metrics);

        eventually(() -> assertTrue(controller.idle().hasQueuedThreads()));
        assertEquals(1, queue.depth());
        goOn.countDown();
        thread.join();
        eventually(() -> assertEquals(0, queue.depth()));
        // One that works has no need to, and the thread that asks need not wait.
        controller.rehearse(new LeaderTerm(cluster.client, EventRecorder.NONE, system()));
        term.end();
    }

    private static boolean makesReplicaSet(ApiCall call) {
        return call.method().equals("POST") && call.pathAndQuery().endsWith("/replicasets");
    }

    private interface Step {
        void run(String key) throws InterruptedException;
    }

    private Controller controller(Step step) {
        return controller(
                QueueLoop.of(
                        "test",
                        1,
                        queue,
                        _ ->
                                key -> {
                                    step.run(key);
                                    return Optional.empty();
                                }),
                new RequiredInformers(informers));
    }

    private Controller controller(ControlLoop loop, RequiredInformers caches) {
        return new Controller(loop, caches, TerminatingNamespaces.of(informers));
    }
}
