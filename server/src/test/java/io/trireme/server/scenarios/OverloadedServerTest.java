package io.trireme.server.scenarios;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.trireme.client.ApiCall;
import io.trireme.client.ListOptions;
import io.trireme.config.pki.ClusterPki;
import io.trireme.server.scenarios.FaultyTransport.Fault;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Deployments become ready although the calls of the controllers, scheduler and nodes fail. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OverloadedServerTest {
    private static final int NODES = 4;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private volatile Function<ApiCall, Optional<Fault>> faults = _ -> Optional.empty();
    private ScenarioCluster cluster;

    @BeforeAll
    void open(@TempDir Path pki) throws Exception {
        ClusterPki.openOrCreate(pki, Instant.now());
        cluster =
                ScenarioCluster.withHollowNodes(
                        pki, NODES, next -> new FaultyTransport(next, call -> faults.apply(call)));
    }

    @AfterEach
    void heal() {
        faults = _ -> Optional.empty();
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    @Test
    void statusCatchesUpSoonAfterABurstOfRejectedWrites() throws InterruptedException {
        deploy("burst", 1);
        awaitReady("burst", 1);
        var rejected = new AtomicInteger();
        faults =
                call ->
                        call.pathAndQuery().matches(".*/burst/replicasets/.*/status.*")
                                ? count(rejected, Fault.TOO_MANY_REQUESTS)
                                : Optional.empty();
        scale("burst", 3);
        soon().until(() -> pods("burst").stream().filter(this::isReady).count() == 3);

        // Each change of a pod wakes its ReplicaSet, as in a large rollout.
        String pod = pods("burst").getFirst().getMetadata().getName();
        long until = System.nanoTime() + Duration.ofSeconds(3).toNanos();
        while (rejected.get() < 20 || System.nanoTime() - until < 0) {
            int before = rejected.get();
            cluster.send(
                    "PATCH",
                    KindPaths.collection("Pod", "burst") + "/" + pod,
                    "{\"metadata\": {\"annotations\": {\"change\": \"" + before + "\"}}}");
            soon().until(() -> rejected.get() > before);
        }
        heal();

        awaitReady("burst", 3);
    }

    @Test
    void podsOfANodeThatMissedItsHeartbeatsBecomeReadyAgain() throws InterruptedException {
        deploy("silent", NODES);
        awaitReady("silent", NODES);
        String node = pods("silent").getFirst().getSpec().getNodeName();
        String watch = "spec.nodeName%3D" + node;

        faults =
                call ->
                        call.pathAndQuery().contains("/leases/" + node)
                                        || call.pathAndQuery().contains(watch)
                                ? Optional.of(Fault.NOT_SENT)
                                : Optional.empty();
        soon().until(() -> readyReplicas("silent") < NODES);
        heal();

        awaitReady("silent", NODES);
    }

    /** The seed fixes the sequence of faults; which call meets one depends on the threads. */
    @Test
    void rolloutFinishesWhileAShareOfAllCallsAndWatchesFails() throws InterruptedException {
        long seed = Long.getLong("sim.seed", 1);
        var random = new Random(seed);
        var injected = new AtomicInteger();
        List<Fault> kinds = List.of(Fault.values());
        faults =
                call -> {
                    int percent = call.pathAndQuery().contains("watch=") ? 2 : 20;
                    return random.nextInt(100) < percent
                            ? count(injected, kinds.get(random.nextInt(kinds.size())))
                            : Optional.empty();
                };

        deploy("lossy", 60);

        awaitReady("lossy", 60);
        assertTrue(injected.get() > 20, injected + " faults with seed " + seed);
    }

    private static Optional<Fault> count(AtomicInteger counter, Fault fault) {
        counter.incrementAndGet();
        return Optional.of(fault);
    }

    private void deploy(String namespace, int replicas) throws InterruptedException {
        cluster.createNamespace(namespace);
        cluster.send(
                "POST",
                KindPaths.collection("Deployment", namespace),
                """
                {"metadata": {"name": "app"},
                 "spec": {"replicas": %d, "selector": {"matchLabels": {"app": "a"}},
                  "template": {"metadata": {"labels": {"app": "a"}},
                   "spec": {"containers": [{"name": "main", "image": "main:1"}]}}}}
                """
                        .formatted(replicas));
    }

    private void scale(String namespace, int replicas) throws InterruptedException {
        cluster.send(
                "PATCH",
                KindPaths.collection("Deployment", namespace) + "/app",
                "{\"spec\": {\"replicas\": " + replicas + "}}");
    }

    private void awaitReady(String namespace, int replicas) {
        soon().untilAsserted(() -> {
            assertEquals(replicas, readyReplicas(namespace), "readyReplicas");
            List<Pod> pods = pods(namespace);
            assertEquals(replicas, pods.size(), "pods");
            assertTrue(pods.stream().allMatch(this::isReady), "all pods are ready");
        });
    }

    private int readyReplicas(String namespace) throws InterruptedException {
        var status =
                cluster.admin().resource(Deployment.class).require(namespace, "app").getStatus();
        return status == null || status.getReadyReplicas() == null ? 0 : status.getReadyReplicas();
    }

    private List<Pod> pods(String namespace) throws InterruptedException {
        return cluster.admin().resource(Pod.class).list(namespace, ListOptions.ALL).items();
    }

    private boolean isReady(Pod pod) {
        return pod.getStatus().getConditions().stream()
                .anyMatch(one -> one.getType().equals("Ready") && one.getStatus().equals("True"));
    }

    private static ConditionFactory soon() {
        return await().atMost(LIMIT);
    }
}
