package io.trireme.server.scenarios;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.trireme.api.codec.YamlTrees;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClient;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.ObjectList;
import io.trireme.client.ObjectWatch;
import io.trireme.client.PatchType;
import io.trireme.client.WatchOptions;
import io.trireme.client.WatchedEvent;
import io.trireme.client.json.ObjectCodec;
import io.trireme.config.pki.ClusterPki;
import io.trireme.controllers.workload.MovingPods;
import io.trireme.controllers.workload.NodeStates;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** The spread controller with the real API server, scheduler and roles, on three hollow nodes. */
final class SpreadTest {
    private static final String HOME = "hollow-0";
    private static final String WORKLOAD =
            "{apiVersion: apps/v1, kind: %s, metadata: {namespace: default, name: %s}, spec: {replicas: 2, %s selector: {matchLabels: {app: %2$s}}, template: {metadata: {labels: {app: %2$s}, annotations: {%s}}, spec: {%s terminationGracePeriodSeconds: 0, containers: [{name: c, image: i}]}}}}";

    @TempDir private static Path pki;

    private final AtomicBoolean allowed = new AtomicBoolean();
    private final AtomicInteger searches = new AtomicInteger();
    @AutoClose private ScenarioCluster cluster;
    private ApiClient api;

    @BeforeAll
    static void createKeys() throws IOException {
        ClusterPki.openOrCreate(pki, Instant.now());
    }

    private void open(Duration moveMax) throws Exception {
        cluster =
                ScenarioCluster.withSpreading(
                        pki, () -> searches.incrementAndGet() > 0 && allowed.get(), moveMax);
        api = cluster.admin();
        eventually(() -> list(Node.class).stream().filter(NodeStates::ready).count() == 3);
        cordonOthers(true);
    }

    @Test
    void replicasOnOneNodeAreSpreadOnceAndNeverFewerThanARolloutAllows() throws Exception {
        open(Duration.ofMinutes(5));
        deploy("surging", "", "", "");
        create(
                Service.class,
                "{apiVersion: v1, kind: Service, metadata: {namespace: default, name: surging}, spec: {selector: {app: surging}, ports: [{port: 80}]}}");
        deploy("tight", "strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}},", "", "");
        create(StatefulSet.class, WORKLOAD.formatted("StatefulSet", "ordered", "", "", ""));
        List<String> apps = List.of("surging", "tight", "ordered");
        eventually(() -> apps.stream().allMatch(app -> nodesOf(app).equals(List.of(HOME, HOME))));
        cordonOthers(false);
        awaitSearches();
        assertEquals(List.of(HOME, HOME), nodesOf("surging"));

        var before = api.resource(Pod.class).list("default", ListOptions.ALL);
        allowed.set(true);
        eventually(() ->
                apps.stream().allMatch(app -> Set.copyOf(nodesOf(app)).size() == 2)
                        && list(Pod.class).size() == 6);
        awaitSearches();

        assertEquals(
                Map.of("surging", 2L, "tight", 1L, "ordered", 1L, "all", 5L), fewestReady(before));
        assertTrue(
                firstRevision(
                                EndpointSlice.class,
                                before,
                                slice ->
                                        slice.getEndpoints().stream()
                                                .anyMatch(one ->
                                                        !one.getConditions().getReady()
                                                                && one.getConditions()
                                                                        .getServing()))
                        < firstRevision(
                                Pod.class,
                                before,
                                pod ->
                                        PodStates.condition(pod, "DisruptionTarget").isPresent()
                                                && pod.getMetadata()
                                                        .getName()
                                                        .startsWith("surging")),
                "the Service drops a pod before its eviction");
        eventually(() -> events("Spreading").size() == 3);
        assertTrue(
                events("Spreading")
                        .getFirst()
                        .contains("because all 2 replicas depend on node hollow-0"));
        assertEquals(List.of(), events("SpreadingFailed"));
    }

    @Test
    void podsThatMustStayAreLeftAlone() throws Exception {
        open(Duration.ofMinutes(5));
        deploy("scratch", "", "", "volumes: [{name: v, emptyDir: {}}],");
        deploy(
                "host",
                "",
                "trireme.io/spread: 'true'",
                "volumes: [{name: v, hostPath: {path: /srv}}],");
        deploy("unwilling", "", "trireme.io/spread: 'false'", "");
        deploy("selective", "", "", "nodeSelector: {kubernetes.io/hostname: hollow-0},");
        deploy("pinned", "", "", "nodeName: hollow-0,");
        deploy("guarded", "", "", "");
        create(
                PodDisruptionBudget.class,
                "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {namespace: default, name: b}, spec: {maxUnavailable: 0, selector: {matchLabels: {app: guarded}}}}");
        deploy("willing", "", "trireme.io/spread: 'true'", "volumes: [{name: v, emptyDir: {}}],");
        eventually(() -> list(Pod.class).stream().filter(PodStates::ready).count() == 14);
        cordonOthers(false);

        allowed.set(true);
        eventually(
                () -> Set.copyOf(nodesOf("willing")).size() == 2 && list(Pod.class).size() == 14);
        awaitSearches();

        for (String app :
                List.of("scratch", "host", "unwilling", "selective", "pinned", "guarded")) {
            assertEquals(List.of(HOME, HOME), nodesOf(app), app);
        }
        eventually(() -> events("Spreading").size() == 1);
    }

    @Test
    void moveWhoseReplacementNeverComesIsGivenUpAndNotRepeated() throws Exception {
        open(Duration.ofSeconds(1));
        deploy("web", "", "", "");
        eventually(() -> nodesOf("web").size() == 2);
        create(
                ResourceQuota.class,
                "{apiVersion: v1, kind: ResourceQuota, metadata: {namespace: default, name: q}, spec: {hard: {pods: '2'}}}");
        eventually(() -> !list(ResourceQuota.class).getFirst().getStatus().getUsed().isEmpty());
        cordonOthers(false);

        allowed.set(true);
        eventually(() -> !events("SpreadingFailed").isEmpty());
        awaitSearches();

        assertEquals(List.of(HOME, HOME), nodesOf("web"));
        assertTrue(list(Pod.class).stream().noneMatch(MovingPods::isMoving));
        assertEquals(1, events("Spreading").size());
    }

    /**
     * Replays the pods' changes since a list. The key {@code all} counts the pods of all
     * applications.
     */
    private Map<String, Long> fewestReady(ObjectList<Pod> start) throws InterruptedException {
        var pods = new HashMap<String, Pod>();
        start.items().forEach(pod -> pods.put(pod.getMetadata().getUid(), pod));
        create(
                Pod.class,
                "{apiVersion: v1, kind: Pod, metadata: {namespace: default, name: end}, spec: {containers: [{name: c, image: i}]}}");
        var fewest = new HashMap<String, Long>();
        try (var watch = watchSince(Pod.class, start)) {
            while (true) {
                WatchedEvent<Pod> event = watch.next().orElseThrow();
                if (event.kind() == WatchedEvent.Kind.BOOKMARK) {
                    continue;
                }
                Pod pod = event.object();
                if (pod.getMetadata().getName().equals("end")) {
                    return fewest;
                }
                pods.put(pod.getMetadata().getUid(), pod);
                if (event.kind() == WatchedEvent.Kind.DELETED) {
                    pods.remove(pod.getMetadata().getUid());
                }
                for (String app : List.of(pod.getMetadata().getLabels().get("app"), "all")) {
                    fewest.merge(
                            app,
                            pods.values().stream()
                                    .filter(one ->
                                            isServing(one)
                                                    && (app.equals("all")
                                                            || one.getMetadata()
                                                                    .getLabels()
                                                                    .containsValue(app)))
                                    .count(),
                            Math::min);
                }
            }
        }
    }

    private <T extends HasMetadata> long firstRevision(
            Class<T> kind, ObjectList<Pod> start, Predicate<T> wanted) throws InterruptedException {
        try (var watch = watchSince(kind, start)) {
            while (true) {
                WatchedEvent<T> event = watch.next().orElseThrow();
                if (event.kind() != WatchedEvent.Kind.BOOKMARK && wanted.test(event.object())) {
                    return Long.parseLong(event.object().getMetadata().getResourceVersion());
                }
            }
        }
    }

    private <T extends HasMetadata> ObjectWatch<T> watchSince(Class<T> kind, ObjectList<Pod> start)
            throws InterruptedException {
        return api.resource(kind)
                .watch(
                        "default",
                        new WatchOptions(
                                "", "", start.resourceVersion(), false, Duration.ofMinutes(1)));
    }

    private static boolean isServing(Pod pod) {
        return PodStates.ready(pod) && !PodStates.terminating(pod);
    }

    private List<String> nodesOf(String app) {
        return list(Pod.class).stream()
                .filter(pod ->
                        isServing(pod) && app.equals(pod.getMetadata().getLabels().get("app")))
                .map(PodStates::node)
                .toList();
    }

    private List<String> events(String reason) {
        return list(Event.class).stream()
                .filter(event -> reason.equals(event.getReason()))
                .map(Event::getMessage)
                .toList();
    }

    private void awaitSearches() {
        int enough = searches.get() + 10;
        eventually(() -> searches.get() >= enough);
    }

    private void cordonOthers(boolean cordoned) throws InterruptedException {
        for (String node : List.of("hollow-1", "hollow-2")) {
            api.resource(Node.class)
                    .patch(
                            ObjectKey.clusterScoped(node),
                            PatchType.MERGE,
                            Map.of("spec", Map.of("unschedulable", cordoned)));
        }
        var nodes = cluster.schedulerCaches().informer(Node.class);
        eventually(() ->
                nodes.list().stream().filter(node -> node.getSpec().getTaints().isEmpty()).count()
                        == (cordoned ? 1 : 3));
    }

    private void deploy(String name, String spec, String annotations, String podSpec)
            throws InterruptedException {
        create(
                Deployment.class,
                WORKLOAD.formatted("Deployment", name, spec, annotations, podSpec));
    }

    private <T extends HasMetadata> void create(Class<T> kind, String yaml)
            throws InterruptedException {
        api.resource(kind)
                .create(ObjectCodec.fromTree(YamlTrees.parse(yaml.getBytes(UTF_8)).value(), kind));
    }

    private <T extends HasMetadata> List<T> list(Class<T> kind) {
        return assertDoesNotThrow(() -> api.resource(kind).list("", ListOptions.ALL).items());
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(50)).until(condition);
    }
}
