package io.trireme.scheduler.core;

import static io.trireme.scheduler.core.TestCore.node;
import static io.trireme.scheduler.core.TestCore.pod;
import static io.trireme.scheduler.core.TestCore.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.scheduler.framework.DisplacedPod;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

class NodeLossSimulationTest {
    private final TestCore scheduler = TestCore.with();

    private static Pod owned(String kind, String name, String node, String spec) {
        Pod pod = pod(name, "nodeName: " + node + ", " + spec);
        String owner = name.replaceAll("[0-9]", "");
        pod.getMetadata()
                .setOwnerReferences(
                        List.of(new OwnerReference("v1", true, true, kind, owner, owner)));
        return pod;
    }

    /** The pods whose names begin with "blocked" have an obstacle to their fenced failover. */
    private List<DisplacedPod> evaluate(String node) {
        return scheduler.core.evaluateLoss(
                node,
                pod ->
                        Optional.of("an obstacle")
                                .filter(_ -> pod.getMetadata().getName().startsWith("blocked")));
    }

    private List<String> lose(String node) {
        return evaluate(node).stream()
                .map(one -> "%s %s %s".formatted(name(one), one.fate(), one.nodeName()).strip())
                .toList();
    }

    private static String name(DisplacedPod one) {
        return one.pod().getMetadata().getName();
    }

    @Test
    void replacementsCompeteByPriorityAndNothingOfThemRemains() throws InterruptedException {
        scheduler.put(node("a", "z"), node("b", "z"));
        scheduler.put(
                owned("ReplicaSet", "low", "a", requests("cpu: 2")),
                owned("ReplicaSet", "vip", "a", "priority: 9, " + requests("cpu: 1500m")),
                owned("ReplicaSet", "other", "b", requests("cpu: 1")));
        var before = scheduler.core.sizes();

        assertEquals(List.of("vip MOVES b", "low UNSCHEDULABLE"), lose("a"));

        assertEquals(
                "0/1 nodes are available: 1 Insufficient cpu.", evaluate("a").getLast().reason());
        assertEquals(before, scheduler.core.sizes());
        assertEquals("b", scheduler.schedule(pod("large", requests("cpu: 3"))));
        assertEquals("a", scheduler.schedule(pod("small", requests("cpu: 500m"))));
    }

    @Test
    void fateDependsOnTheControllerTheTolerationsAndTheFence() {
        String none = requests("");
        Pod fenced = owned("StatefulSet", "fenced", "a", none);
        fenced.getMetadata().setAnnotations(Map.of("trireme.io/failover", "fenced"));
        scheduler.put(node("a", "z"), node("b", "z"));
        scheduler.put(
                pod("bare", "nodeName: a"),
                owned("DaemonSet", "daemon", "a", none),
                fenced,
                owned("ReplicaSet", "foreign", "a", "schedulerName: other"),
                owned("StatefulSet", "stateful", "a", none),
                owned("ReplicaSet", "tolerant", "a", "tolerations: [{operator: Exists}]"));

        assertEquals(
                List.of(
                        "bare STAYS",
                        "daemon ENDS",
                        "fenced MOVES b",
                        "foreign UNKNOWN",
                        "stateful STAYS",
                        "tolerant STAYS"),
                lose("a"));
    }

    @Test
    void evictedPodsOfADeadNodeCountUntilOthersHaveTakenTheirPlace() {
        scheduler.put(node("a", "z"), node("b", "z"));
        Pod successor = owned("ReplicaSet", "replaced2", "b", requests(""));
        successor.setStatus(status("Ready"));
        Pod deleted = owned("StatefulSet", "deleted", "a", requests(""));
        deleted.getMetadata().setDeletionTimestamp("2030-01-01T00:00:00Z");
        scheduler.put(successor, deleted);
        for (Pod evicted :
                List.of(
                        owned("StatefulSet", "db", "a", requests("")),
                        owned("ReplicaSet", "replaced1", "a", requests("")),
                        owned("ReplicaSet", "waiting", "a", requests("cpu: 9")))) {
            evicted.getMetadata().setDeletionTimestamp("2030-01-01T00:00:00Z");
            evicted.setStatus(status("DisruptionTarget"));
            scheduler.put(evicted);
        }

        assertEquals(List.of("db STAYS", "waiting UNSCHEDULABLE"), lose("a"));
    }

    private static PodStatus status(String condition) {
        return TestCore.yaml(
                PodStatus.class,
                "{phase: Running, conditions: [{type: %s, status: 'True'}]}".formatted(condition));
    }

    @Test
    void fencedPodWithAnObstacleFaresLikeAnUnfencedOne() {
        scheduler.put(node("a", "z"), node("b", "z"));
        for (Pod pod :
                List.of(
                        owned("StatefulSet", "blocked-db", "a", requests("")),
                        owned(
                                "ReplicaSet",
                                "blocked-tolerant",
                                "a",
                                "tolerations: [{operator: Exists}]"),
                        owned("ReplicaSet", "blocked-web", "a", requests("")))) {
            pod.getMetadata().setAnnotations(Map.of("trireme.io/failover", "fenced"));
            scheduler.put(pod);
        }

        assertEquals(
                List.of("blocked-db STAYS", "blocked-tolerant STAYS", "blocked-web MOVES b"),
                lose("a"));
        assertEquals("an obstacle", evaluate("a").getFirst().reason());
    }

    @Test
    void lostNodeStillCountsForASpreadConstraintUnlessItsTaintsAreHonored() {
        String spread =
                "topologySpreadConstraints: [{maxSkew: 1, topologyKey: host, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: %s, labelSelector: {matchLabels: {app: %s}}}]";
        scheduler.put(node("a", "z"), node("b", "z"));
        Pod peer = owned("ReplicaSet", "strict2", "b", spread.formatted("Ignore", "strict"));
        peer.setStatus(
                TestCore.yaml(
                        PodStatus.class,
                        "{phase: Running, conditions: [{type: Ready, status: 'True'}]}"));
        scheduler.put(
                owned("ReplicaSet", "strict1", "a", spread.formatted("Ignore", "strict")),
                peer,
                owned("ReplicaSet", "aware1", "a", spread.formatted("Honor", "aware")),
                owned("ReplicaSet", "aware2", "b", spread.formatted("Honor", "aware")));

        assertEquals(List.of("aware1 MOVES b", "strict1 UNSCHEDULABLE"), lose("a"));
        assertEquals(
                List.of(false, true),
                evaluate("a").stream().map(DisplacedPod::hasReadyPeer).toList());
    }
}
