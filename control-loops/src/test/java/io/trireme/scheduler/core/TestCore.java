package io.trireme.scheduler.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.codec.YamlTrees;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.ExtensionPoint;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerObserver;
import io.trireme.scheduler.framework.SchedulerPolicy;
import io.trireme.scheduler.plugins.DefaultPlugins;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A scheduler core without threads, with a manual clock and empty informers. */
final class TestCore implements Environment {
    final SchedulerCore core;
    long nanos;
    private final RandomGenerator random = new SplittableRandom(1);
    private final RequiredInformers informers =
            new RequiredInformers(
                    new SharedInformers(
                            new ApiClient(new FakeApiServer(InstantSource.system())),
                            random,
                            new MetricRegistry()));
    private final Map<List<?>, HasMetadata> objects = new HashMap<>();

    TestCore(PluginRegistry registry, SchedulerPolicy policy) {
        core = new SchedulerCore(policy, registry, this);
    }

    /** The default plugins without those that run after a failure, and with further ones. */
    static PluginRegistry registry(PluginRegistry.Entry... further) {
        return new PluginRegistry(
                Stream.concat(
                                DefaultPlugins.registry().entries().stream()
                                        .filter(entry ->
                                                !entry.implementsPoint(ExtensionPoint.POST_FILTER)),
                                Stream.of(further))
                        .toList());
    }

    static TestCore with(PluginRegistry.Entry... further) {
        PluginRegistry registry = registry(further);
        return new TestCore(
                registry, SchedulerPolicy.of(registry.defaultProfile(Profile.DEFAULT_NAME)));
    }

    static TestCore withArguments(String plugin, String yaml) {
        Profile all = registry().defaultProfile(Profile.DEFAULT_NAME);
        return new TestCore(
                registry(),
                SchedulerPolicy.of(
                        new Profile(
                                all.schedulerName(),
                                all.plugins(),
                                all.weights(),
                                Map.of(plugin, tree(yaml)),
                                0)));
    }

    private static JsonNode tree(String yaml) {
        return YamlTrees.parse(yaml.getBytes(UTF_8)).value();
    }

    static <T> T yaml(Class<T> type, String text) {
        return ObjectCodec.fromTree(tree(text), type);
    }

    static Node node(String name, String zone) {
        return node(name, zone, "cpu: '4', memory: 8Gi");
    }

    static Node node(String name, String zone, String allocatable) {
        return yaml(
                Node.class,
                "{metadata: {name: %s, labels: {host: %1$s, topology.kubernetes.io/zone: %s}}, status: {allocatable: {pods: '110', %s}}}"
                        .formatted(name, zone, allocatable));
    }

    /** A pod whose label {@code app} is its name without digits. */
    static Pod pod(String name, String spec) {
        return yaml(
                Pod.class,
                "{metadata: {namespace: shop, name: %s, uid: %1$s, labels: {app: %s}}, spec: {%s}}"
                        .formatted(name, name.replaceAll("[0-9]", ""), spec.replace('\n', ' ')));
    }

    static String requests(String amounts) {
        return "containers: [{name: c, resources: {requests: {" + amounts + "}}}]";
    }

    void put(HasMetadata... all) {
        for (HasMetadata object : all) {
            change(
                    object.getClass(),
                    objects.put(List.of(object.getClass(), ObjectKey.of(object)), object),
                    object);
        }
    }

    void delete(HasMetadata object) {
        change(
                object.getClass(),
                objects.remove(List.of(object.getClass(), ObjectKey.of(object))),
                null);
    }

    private <T extends HasMetadata> void change(
            Class<T> kind, HasMetadata before, HasMetadata after) {
        core.apply(
                new ClusterEvent<>(
                        kind,
                        Optional.ofNullable(kind.cast(before)),
                        Optional.ofNullable(kind.cast(after))));
    }

    /** The node of the next pod, its failure message, or {@code idle}. */
    String next() throws InterruptedException {
        return core.scheduleNext()
                .map(outcome ->
                        switch (outcome) {
                            case Assumption assumption -> assumption.nodeName();
                            case Outcome.Failure failure -> failure.message();
                        })
                .orElse("idle");
    }

    String schedule(Pod pod) throws InterruptedException {
        put(pod);
        return next();
    }

    @Override
    public RequiredInformers informers() {
        return informers;
    }

    @Override
    public SchedulerObserver observer() {
        return SchedulerObserver.NONE;
    }

    @Override
    public InstantSource clock() {
        return InstantSource.fixed(Instant.EPOCH);
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public ApiClient client() {
        throw new AssertionError("no API server");
    }

    @Override
    public EventRecorder events(String profile) {
        return EventRecorder.NONE;
    }

    @Override
    public void runAsync(String description, Handle.ApiWork work) {
        throw new AssertionError(description);
    }

    @Override
    public void activate(ObjectKey pod) {
        core.activate(pod);
    }

    @Override
    public void nominationCleared(PodInfo pod) {}

    @Override
    public void leftQueue(ObjectKey pod) {}
}
