package io.trireme.server.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import io.trireme.api.codec.Json;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.TestRegistry;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiTransport;
import io.trireme.client.ListOptions;
import io.trireme.client.informer.SharedInformers;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.RequestSigner;
import io.trireme.controllers.ClusterKeys;
import io.trireme.controllers.ControllerManager;
import io.trireme.controllers.ControllerManagerConfig;
import io.trireme.controllers.horizontalpodautoscaler.AutoscalerConfig;
import io.trireme.controllers.nodelifecycle.NodeLifecycleConfig;
import io.trireme.controllers.podgc.PodGcConfig;
import io.trireme.controllers.spread.SpreadConfig;
import io.trireme.election.ElectionConfig;
import io.trireme.node.hollow.HollowNode;
import io.trireme.node.hollow.HollowNodeConfig;
import io.trireme.scheduler.Scheduler;
import io.trireme.scheduler.SchedulerConfig;
import io.trireme.server.TokenSigning;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * A cluster in this process, as the scenarios were recorded in one: a server over a store in
 * memory, our controllers with the recorded settings, our scheduler, a {@link FakeKubelet} and its
 * nodes.
 */
final class ScenarioCluster implements AutoCloseable {
    /** Keeps usual pods away from half of the nodes. */
    static final Taint ONLY =
            new TaintBuilder().withKey("test/only").withValue("x").withEffect("NoSchedule").build();

    /** The node grace period of the recordings, for tests in which a node stops. */
    static final Duration RECORDED_GRACE = Duration.ofSeconds(10);

    /**
     * For all other tests, and also their startup grace period: a busy machine can delay heartbeats
     * beyond the recorded one.
     */
    static final Duration LONG_GRACE = Duration.ofHours(1);

    private static final Duration START_MAX = Duration.ofMinutes(2);
    private static final Duration SOON = Duration.ofSeconds(1);
    private static final String SERVER = "scenario";

    /** Finished pods that the one scenario about them lets stay; else all do. */
    private static final int FEW_PODS = 3;

    private final InstantSource clock = InstantSource.system();
    private final SplittableRandom random = new SplittableRandom();
    private final Deque<Runnable> closing = new ArrayDeque<>();
    private final Path pki;
    private final Duration nodeGrace;
    private final TestRegistry server;
    private final ApiClient schedulerClient;
    private final SharedInformers schedulerCaches;

    /** Wraps the transports of the controllers, the scheduler and hollow nodes. */
    private final UnaryOperator<ApiTransport> network;

    private ScenarioCluster(Path pki, Duration nodeGrace) {
        this(pki, nodeGrace, UnaryOperator.identity());
    }

    private ScenarioCluster(Path pki, Duration nodeGrace, UnaryOperator<ApiTransport> network) {
        this.pki = pki;
        this.nodeGrace = nodeGrace;
        this.network = network;
        server = TestRegistry.withBootstrapRoles(clock);
        closing.push(server::close);
        schedulerClient = client(User.of(User.SCHEDULER_NAME, User.AUTHENTICATED)).through(network);
        schedulerCaches =
                new SharedInformers(schedulerClient, random.split(), new MetricRegistry());
        closing.push(schedulerCaches::close);
    }

    /**
     * Starts a cluster and waits until its nodes are ready for pods.
     *
     * @param pki a folder that {@link ClusterPki} made; clusters may share one
     * @param controlled whether controllers run from the start
     */
    static ScenarioCluster open(Path pki, boolean controlled, Duration nodeGrace)
            throws IOException, InterruptedException {
        var cluster = new ScenarioCluster(pki, nodeGrace);
        if (controlled) {
            cluster.startControllers(UnaryOperator.identity());
        }
        cluster.startScheduler();
        cluster.startKubelet();
        for (int i = 1; i <= 3; i++) {
            cluster.register(
                    "n" + i,
                    Map.of("pool", "work", "ds", "yes", FakeNode.LABEL, "true"),
                    List.of());
            cluster.register("x" + i, Map.of("pool", "x", FakeNode.LABEL, "true"), List.of(ONLY));
        }
        if (controlled) {
            cluster.awaitNodes();
        }
        return cluster;
    }

    /**
     * A cluster without nodes and scheduler, as the transcripts were recorded. They tell no times,
     * so its autoscalers are looked at soon.
     */
    static ScenarioCluster withoutNodes(Path pki, SortedSet<String> disabled) throws IOException {
        var cluster = new ScenarioCluster(pki, LONG_GRACE);
        cluster.startControllers(config ->
                config.withDisabled(disabled)
                        .withAutoscaler(AutoscalerConfig.DEFAULT.withSyncPeriod(SOON)));
        return cluster;
    }

    /** A cluster with a scheduler alone, as the scheduler's scenarios were recorded. */
    static ScenarioCluster withSchedulerOnly(Path pki) {
        var cluster = new ScenarioCluster(pki, LONG_GRACE);
        cluster.startScheduler();
        return cluster;
    }

    /** A cluster of hollow nodes, in which all components call the server through a wrapper. */
    static ScenarioCluster withHollowNodes(Path pki, int count, UnaryOperator<ApiTransport> network)
            throws IOException {
        var cluster = new ScenarioCluster(pki, RECORDED_GRACE, network);
        cluster.startControllers(UnaryOperator.identity());
        cluster.startScheduler();
        for (int i = 0; i < count; i++) {
            cluster.startHollowNode(new HollowNodeConfig("hollow-" + i, i, Map.of(), SOON, false));
        }
        return cluster;
    }

    /**
     * A cluster of three hollow nodes whose spread controller waits for nothing but its condition.
     */
    static ScenarioCluster withSpreading(Path pki, BooleanSupplier mayStart, Duration moveMax)
            throws IOException {
        var cluster = new ScenarioCluster(pki, LONG_GRACE);
        Scheduler scheduler = cluster.startScheduler();
        var spread =
                new SpreadConfig(
                        pod -> scheduler.evaluate(pod).bestNodes(),
                        mayStart,
                        Duration.ofMillis(50),
                        Duration.ZERO,
                        moveMax);
        cluster.startControllers(config -> config.withSpread(spread));
        for (int i = 0; i < 3; i++) {
            cluster.startHollowNode(new HollowNodeConfig("hollow-" + i, i, Map.of(), SOON, false));
        }
        return cluster;
    }

    private void startHollowNode(HollowNodeConfig config) {
        var user = User.of("system:node:" + config.name(), User.NODES, User.AUTHENTICATED);
        var client = client(user).through(network);
        var node = HollowNode.open(config, client, clock, random.split(), new MetricRegistry());
        closing.push(node::close);
    }

    SharedInformers schedulerCaches() {
        return schedulerCaches;
    }

    TestRegistry server() {
        return server;
    }

    private void awaitNodes() {
        var nodes = admin().resource(Node.class);
        Awaitility.await()
                .atMost(START_MAX)
                .until(() ->
                        nodes.list("", ListOptions.ALL).items().stream()
                                .allMatch(ScenarioCluster::isReady));
        // The recorded cluster had these Events before each scenario began.
        Awaitility.await()
                .atMost(START_MAX)
                .until(() -> registrations() >= nodes.list("", ListOptions.ALL).items().size());
    }

    private long registrations() throws InterruptedException {
        return admin().resource(Event.class).list("", ListOptions.ALL).items().stream()
                .filter(event -> "RegisteredNode".equals(event.getReason()))
                .count();
    }

    private static boolean isReady(Node node) {
        return FakeNode.saysSo(node)
                && node.getSpec().getTaints().stream()
                        .noneMatch(taint -> taint.getKey().startsWith("node.kubernetes.io/"));
    }

    /** Starts them with the settings of the scenario that begins without. */
    void startControllers() throws IOException {
        var usual = PodGcConfig.DEFAULT;
        var fewKept = new PodGcConfig(usual.period(), usual.quarantine(), FEW_PODS);
        startControllers(config -> config.withPodGc(fewKept));
    }

    private void startControllers(UnaryOperator<ControllerManagerConfig> settings)
            throws IOException {
        var config =
                ControllerManagerConfig.of(SERVER, Files.readString(pki.resolve("ca.crt")))
                        .withNodeLifecycle(NodeLifecycleConfig.DEFAULT.withGracePeriod(nodeGrace))
                        .withKeys(
                                new ClusterKeys(
                                        RequestSigner.find(pki, clock.instant()).map(one -> one),
                                        Optional.of(
                                                TokenSigning.forSecrets(TestRegistry.issuer()))));
        var manager =
                ControllerManager.open(
                        settings.apply(config),
                        client(User.of(User.CONTROLLER_MANAGER_NAME, User.AUTHENTICATED))
                                .through(network),
                        clock,
                        random.split(),
                        new MetricRegistry());
        closing.push(manager::close);
    }

    private void startKubelet() {
        var kubelet = FakeKubelet.open(admin(), clock, random.split(), new MetricRegistry());
        closing.push(kubelet::close);
    }

    private Scheduler startScheduler() {
        var scheduler =
                Scheduler.open(
                        SchedulerConfig.of(
                                ElectionConfig.of("kube-system", SchedulerConfig.LEASE, SERVER)),
                        schedulerClient,
                        schedulerCaches,
                        clock,
                        random.split(),
                        new MetricRegistry());
        closing.push(scheduler::close);
        return scheduler;
    }

    /** A node, with a kubelet if it has the label {@link FakeNode#LABEL}. */
    void register(String name, Map<String, String> labels, List<Taint> taints)
            throws InterruptedException {
        admin().resource(Node.class).create(FakeNode.node(name, labels, taints));
    }

    /** Makes it with the ServiceAccount that pods need, for a cluster without controllers. */
    void createNamespace(String name) throws InterruptedException {
        send(
                "POST",
                KindPaths.collection("Namespace", ""),
                "{\"metadata\": {\"name\": \"" + name + "\"}}");
        // A controller may have been faster.
        call(
                "POST",
                KindPaths.collection("ServiceAccount", name),
                "application/json",
                "{\"metadata\": {\"name\": \"default\"}}");
    }

    String uid(String path) throws InterruptedException {
        return Json.parse(send("GET", path, "").body()).at("/metadata/uid").asString();
    }

    /** Of all objects there. */
    List<String> uids(String collection) throws InterruptedException {
        var uids = new ArrayList<String>();
        for (var object : Json.parse(send("GET", collection, "").body()).path("items")) {
            uids.add(object.at("/metadata/uid").asString());
        }
        return uids;
    }

    /** Asks for what has to succeed; a patch is a strategic merge patch. */
    ApiResponse send(String method, String path, String body) throws InterruptedException {
        String type =
                method.equals("PATCH")
                        ? "application/strategic-merge-patch+json"
                        : "application/json";
        var answer = call(method, path, type, body);
        if (!answer.success()) {
            throw new IllegalStateException(
                    method + " " + path + ": " + new String(answer.body(), UTF_8));
        }
        return answer;
    }

    ApiResponse call(String method, String path, String type, String body)
            throws InterruptedException {
        var headers = new TreeMap<>(Map.of("accept", "application/json"));
        if (!body.isEmpty()) {
            headers.put("content-type", type);
        }
        return admin().call(new ApiCall(method, path, headers, body.getBytes(UTF_8)));
    }

    ApiClient admin() {
        var groups = List.of(User.MASTERS, User.AUTHENTICATED);
        return client(new User("admin", "admin-uid", groups, new TreeMap<>()));
    }

    private ApiClient client(User user) {
        return new ApiClient(new LoopbackTransport(server.handler(), user));
    }

    @Override
    public void close() {
        while (!closing.isEmpty()) {
            closing.pop().run();
        }
    }
}
