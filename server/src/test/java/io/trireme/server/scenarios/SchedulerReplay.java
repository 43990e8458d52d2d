package io.trireme.server.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.trireme.api.codec.Json;
import io.trireme.client.ApiResponse;
import io.trireme.client.ListOptions;

import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The replay of one recorded scheduler scenario. It sends the recorded requests and makes the
 * recorded kubelet's writes, without their pauses. Wherever time passed in the recording, every pod
 * has to reach its recorded {@link PodPlacement} first.
 */
final class SchedulerReplay {
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);
    private static final Pattern NODE =
            Pattern.compile(
                    "node (\\S+): capacity (\\{.*}) labels \\{(.*)} taints (\\[.*]) unschedulable"
                            + " (\\w+)");
    private static final Map<String, Class<? extends HasMetadata>> CACHED =
            Map.of(
                    "Node",
                    Node.class,
                    "PodDisruptionBudget",
                    PodDisruptionBudget.class,
                    "PersistentVolumeClaim",
                    PersistentVolumeClaim.class,
                    "StorageClass",
                    StorageClass.class);
    private static final String MERGE_PATCH = "application/merge-patch+json";

    private final RecordedScenario scenario;
    private final ScenarioCluster cluster;
    private final String namespace;
    private final SortedMap<String, PodPlacement> expected = new TreeMap<>();

    /** The recorded description of each node, without its name. */
    private final Map<String, String> nodes = new HashMap<>();

    /** The nodes that were as good for a pod as the recorded one. */
    private final Map<String, Set<String>> ties = new HashMap<>();

    private final Set<String> failures = new TreeSet<>();
    private Instant lastStart = Instant.parse("2026-01-01T00:00:00Z");
    private ApiResponse lastResponse;

    SchedulerReplay(RecordedScenario scenario, ScenarioCluster cluster) {
        this.scenario = scenario;
        this.cluster = cluster;
        this.namespace = "scenario-" + scenario.number();
    }

    /** Begins by removing the pods and nodes of the scenario before. */
    void run() throws InterruptedException {
        if (scenario.number() > 1) {
            String pods = KindPaths.collection("Pod", "scenario-" + (scenario.number() - 1));
            cluster.send("DELETE", pods, "{\"gracePeriodSeconds\": 0}");
            cluster.send("DELETE", KindPaths.collection("Node", ""), "");
        }
        cluster.createNamespace(namespace);
        double now = 0;
        for (Recorded step : scenario.history()) {
            if (step.at() > now && isInput(step)) {
                awaitPlacements("before second " + step.at());
                now = step.at();
            }
            switch (step) {
                case Recorded.Note note -> register(note);
                case Recorded.Request request -> send(request);
                case Recorded.Answer answer -> compare(answer);
                case Recorded.Change change when change.kind().equals("Pod") -> follow(change);
                case Recorded.Change _ -> {}
            }
        }
        awaitPlacements("at the end");
        await(this::compareEvents);
    }

    private static boolean isInput(Recorded step) {
        return switch (step) {
            case Recorded.Note _, Recorded.Request _ -> true;
            case Recorded.Change change -> enters(change, "Succeeded");
            case Recorded.Answer _ -> false;
        };
    }

    private static boolean enters(Recorded.Change change, String phase) {
        return change.fields().stream()
                .anyMatch(line -> line.contains("phase = \"" + phase + "\" (was"));
    }

    private void register(Recorded.Note note) throws InterruptedException {
        var node = NODE.matcher(note.text());
        assertTrue(node.matches(), note.text());
        String name = node.group(1);
        nodes.put(name, note.text().substring(node.end(1)));
        String collection = KindPaths.collection("Node", "");
        String labels = node.group(3).isEmpty() ? "" : ", " + node.group(3);
        cluster.send(
                "POST",
                collection,
                """
                {"metadata": {"name": "%1$s", "labels": {"kubernetes.io/hostname": "%1$s"%2$s}},
                 "status": {"capacity": %3$s, "allocatable": %3$s}}
                """
                        .formatted(name, labels, node.group(2)));
        // As recorded, waiting pods are all retried before the node becomes usable. Otherwise
        // their backoffs would decide the order.
        String retried = "0/" + nodes.size() + " nodes";
        await(() ->
                assertTrue(
                        placements().values().stream()
                                .map(PodPlacement::scheduled)
                                .allMatch(text -> text.isEmpty() || text.contains(retried))));
        // This also removes the taint not-ready, which admission gives every new node.
        var patched =
                cluster.send(
                        "PATCH",
                        collection + "/" + name,
                        "{\"spec\": {\"taints\": %s, \"unschedulable\": %s}}"
                                .formatted(node.group(4), node.group(5).equals("True")));
        awaitCache("Node", patched);
    }

    /** Watches of different kinds are not ordered, and the replay leaves out the pauses. */
    private void awaitCache(String kind, ApiResponse written) throws InterruptedException {
        if (CACHED.containsKey(kind)) {
            String revision = Json.parse(written.body()).at("/metadata/resourceVersion").asString();
            var cache = cluster.schedulerCaches().informer(CACHED.get(kind));
            assertTrue(cache.awaitRevision(revision, WAIT_MAX), kind + " cache");
        }
    }

    private void send(Recorded.Request request) throws InterruptedException {
        String collection = KindPaths.collection(request.kind(), namespace);
        String sub = request.subresource().isEmpty() ? "" : "/" + request.subresource();
        String object = collection + "/" + request.name() + sub;
        String body = request.body();
        lastResponse =
                switch (request.verb()) {
                    case "create" -> cluster.call("POST", collection, "application/yaml", body);
                    case "post" -> cluster.call("POST", object, "application/json", body);
                    case "delete" -> cluster.call("DELETE", object, "application/json", body);
                    case "merge-patch" -> cluster.call("PATCH", object, MERGE_PATCH, body);
                    case String verb -> throw new IllegalArgumentException("unknown verb " + verb);
                };
        // The responses to posts are recorded.
        assertTrue(
                lastResponse.success() || request.verb().equals("post"),
                () -> request + ": " + new String(lastResponse.body(), UTF_8));
        awaitCache(request.kind(), lastResponse);
    }

    private void compare(Recorded.Answer answer) {
        assertEquals(
                Refusal.line(answer.status(), answer.text()),
                Refusal.line(lastResponse.status(), new String(lastResponse.body(), UTF_8)));
    }

    private void follow(Recorded.Change change) throws InterruptedException {
        String path = KindPaths.collection("Pod", namespace) + "/" + change.name();
        var before = expected.getOrDefault(change.name(), PodPlacement.NONE);
        if (change.type().equals("DELETED")) {
            if (before.terminating()) {
                // The recorded request may have deleted it already.
                cluster.call("DELETE", path, "application/json", "{\"gracePeriodSeconds\": 0}");
            }
            expected.remove(change.name());
            return;
        }
        var after = before.after(change);
        if (!after.node().equals(before.node())) {
            ties.put(
                    change.name(), before.nominated().isEmpty() ? equalTo(after.node()) : Set.of());
        }
        expected.put(change.name(), after);
        if (enters(change, "Running")) {
            lastStart = lastStart.plusSeconds(1);
            cluster.send(
                    "PATCH",
                    path + "/status",
                    "{\"status\": {\"phase\": \"Running\", \"startTime\": \"%s\"}}"
                            .formatted(lastStart));
        } else if (enters(change, "Succeeded")) {
            cluster.send("PATCH", path + "/status", "{\"status\": {\"phase\": \"Succeeded\"}}");
        }
    }

    private Set<String> equalTo(String node) {
        return nodes.keySet().stream()
                .filter(other -> nodes.get(other).equals(nodes.get(node)))
                .filter(other -> podsOn(other) == podsOn(node))
                .collect(Collectors.toSet());
    }

    private long podsOn(String node) {
        return expected.values().stream().filter(pod -> pod.node().equals(node)).count();
    }

    private void awaitPlacements(String when) {
        await(() -> assertEquals(expected, placements(), when));
        expected.forEach((name, pod) -> {
            if (pod.scheduled().contains("reason=Unschedulable")) {
                String message = pod.scheduled().replaceFirst(".*? message=\"(.*)\"", "$1");
                failures.add("Warning FailedScheduling Pod/" + name + ": " + message);
            }
        });
    }

    private SortedMap<String, PodPlacement> placements() throws InterruptedException {
        var pods = cluster.admin().resource(Pod.class).list(namespace, ListOptions.ALL);
        var placements = new TreeMap<String, PodPlacement>();
        for (Pod pod : pods.items()) {
            String name = pod.getMetadata().getName();
            var placement = PodPlacement.of(pod);
            boolean tied = ties.getOrDefault(name, Set.of()).contains(placement.node());
            placements.put(
                    name,
                    tied && expected.containsKey(name)
                            ? placement.on(expected.get(name).node())
                            : placement);
        }
        return placements;
    }

    /** How often a pod is tried between two states of rest depends on timing. */
    private void compareEvents() throws InterruptedException {
        var events = cluster.admin().resource(Event.class).list(namespace, ListOptions.ALL);
        List<String> actual =
                events.items().stream()
                        .map(one ->
                                "%s %s Pod/%s: %s"
                                        .formatted(
                                                one.getType(),
                                                one.getReason(),
                                                one.getInvolvedObject().getName(),
                                                one.getMessage()))
                        .toList();
        assertEquals(normal(scenario.events()), normal(actual));
        assertTrue(actual.containsAll(failures), () -> failures + " are not all in " + actual);
    }

    /**
     * Without the component, uids, namespaces, and the node of a binding, which the placements
     * cover.
     */
    private static Set<String> normal(List<String> events) {
        return events.stream()
                .filter(event -> event.startsWith("Normal "))
                .map(event -> event.replaceFirst(" \\[default-scheduler.*", ""))
                .map(event -> event.replaceFirst("by pod \\S+", "by pod"))
                .map(event -> event.replaceFirst("assigned \\S+/(\\S+) to \\S+", "assigned $1"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await()
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .atMost(WAIT_MAX)
                .untilAsserted(assertion);
    }
}
