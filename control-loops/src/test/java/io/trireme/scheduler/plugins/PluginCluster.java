package io.trireme.scheduler.plugins;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.codec.YamlTrees;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiTransport;
import io.trireme.client.DeleteOptions;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.controllers.device.TestDevices;
import io.trireme.election.ElectionConfig;
import io.trireme.scheduler.Scheduler;
import io.trireme.scheduler.SchedulerConfig;

import org.awaitility.core.ThrowingRunnable;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/** A scheduler with the default profile on an API server in memory. Pods live in {@code shop}. */
final class PluginCluster implements AutoCloseable {
    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private Optional<Scheduler> scheduler = Optional.empty();
    private int starts;

    static <T> T yaml(Class<T> type, String text) {
        return ObjectCodec.fromTree(YamlTrees.parse(text.getBytes(UTF_8)).value(), type);
    }

    /** A node in the zone {@code z-NAME}. */
    static Node node(String name, int cpu) {
        return yaml(
                Node.class,
                """
                metadata:
                  name: %1$s
                  labels: {kubernetes.io/hostname: %1$s, topology.kubernetes.io/zone: z-%1$s}
                spec: {}
                status: {allocatable: {cpu: '%2$d', memory: 8Gi, pods: '30'}}
                """
                        .formatted(name, cpu));
    }

    /**
     * A pod with the label {@code app: NAME}.
     *
     * @param spec further fields, in YAML's flow style
     */
    static Pod pod(String name, int cpu, String spec) {
        return yaml(
                Pod.class,
                """
                metadata: {name: %1$s, namespace: shop, labels: {app: %1$s}}
                spec: {containers: [{name: c, image: 'img:1', resources: {requests: {cpu: '%2$d'}}}], %3$s}
                """
                        .formatted(name, cpu, spec));
    }

    static void eventually(ThrowingRunnable assertion) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(assertion);
    }

    FakeApiServer server() {
        return server;
    }

    ApiClient client() {
        return new ApiClient(server);
    }

    void add(HasMetadata... objects) {
        for (HasMetadata object : objects) {
            server.add(object);
        }
    }

    /** Starts a leader that has all objects so far in its caches, and a seed of its own. */
    void start() {
        start(UnaryOperator.identity());
    }

    void start(UnaryOperator<SchedulerConfig> settings) {
        start(settings, server);
    }

    void start(UnaryOperator<SchedulerConfig> settings, ApiTransport transport) {
        var election = ElectionConfig.of("kube-system", SchedulerConfig.LEASE, "s" + ++starts);
        scheduler =
                Optional.of(
                        Scheduler.open(
                                settings.apply(SchedulerConfig.of(election)),
                                new ApiClient(transport),
                                InstantSource.system(),
                                new SplittableRandom(starts),
                                new MetricRegistry()));
    }

    void stop() {
        scheduler.ifPresent(Scheduler::close);
        scheduler = Optional.empty();
    }

    Scheduler scheduler() {
        return scheduler.orElseThrow();
    }

    Pod stored(String name) {
        return server.stored(Pod.class).stream()
                .filter(pod -> pod.getMetadata().getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** The pod's node, or else the message of its condition PodScheduled. */
    String outcome(String name) {
        Pod pod = stored(name);
        return PodStates.node(pod).isEmpty()
                ? PodStates.condition(pod, "PodScheduled").map(one -> one.getMessage()).orElse("")
                : PodStates.node(pod);
    }

    void awaitOutcome(String name, String expected) {
        eventually(() -> assertEquals(expected, outcome(name)));
    }

    void awaitMessage(String name, String part) {
        eventually(() -> assertTrue(outcome(name).contains(part), outcome(name)));
    }

    /** Adds a pod and its ResourceClaim under one name. */
    void addClaiming(String name, String devices) {
        add(TestDevices.claim(name, devices), claiming(name));
    }

    static Pod claiming(String name) {
        return pod(name, 0, "resourceClaims: [{name: a, resourceClaimName: " + name + "}]");
    }

    ResourceClaim storedClaim(String name) {
        return server.stored(ResourceClaim.class).stream()
                .filter(claim -> claim.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Ends a pod, as its kubelet does. */
    void remove(String name) throws InterruptedException {
        client().resource(Pod.class)
                .delete("shop", name, DeleteOptions.DEFAULT.withGracePeriodSeconds(0));
    }

    @Override
    public void close() {
        stop();
        server.close();
    }
}
