package io.trireme.server.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.GroupResource;
import io.trireme.api.codec.YamlTrees;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.json.ObjectCodec;
import io.trireme.operations.status.QuorumLoss;
import io.trireme.scheduler.framework.DisplacedPod;
import io.trireme.scheduler.framework.DisplacedPod.Fate;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

final class NodeLossExplainerTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final StoredObjects objects = new StoredObjects();
    private final Map<String, List<DisplacedPod>> displaced = new ConcurrentHashMap<>();
    private final AtomicInteger evaluations = new AtomicInteger();
    private final NodeLossExplainer explainer =
            new NodeLossExplainer(
                    (node, _) -> {
                        evaluations.incrementAndGet();
                        return displaced.getOrDefault(node, List.of());
                    },
                    objects,
                    hosts ->
                            hosts.isEmpty()
                                    ? new QuorumLoss(List.of(), 3, 2, 3, true)
                                    : new QuorumLoss(List.of("s1"), 3, 2, 2, true));

    private static ObjectNode tree(String yaml) {
        return (ObjectNode) YamlTrees.parse(yaml.getBytes(UTF_8)).value();
    }

    private static DisplacedPod pod(String name, Fate fate, String detail, boolean hasPeer) {
        boolean moves = fate == Fate.MOVES;
        return new DisplacedPod(
                ObjectCodec.fromTree(
                        tree(
                                "{metadata: {namespace: shop, name: %1$s, labels: {app: %1$s}, ownerReferences: [{kind: ReplicaSet, name: %1$s, controller: true}]}, spec: {}}"
                                        .formatted(name)),
                        Pod.class),
                fate,
                moves ? detail : "",
                moves ? "" : detail,
                hasPeer);
    }

    private Node addNode(String name) {
        return ObjectCodec.fromTree(
                objects.add(
                        "nodes",
                        "{metadata: {name: %s, labels: {host: %1$s, zone: z}}, status: {conditions: [{type: Ready, status: 'True'}]}}"
                                .formatted(name)),
                Node.class);
    }

    private void addService(String name, String endpoints) {
        objects.add(
                "services",
                "{metadata: {namespace: shop, name: %s}, spec: {selector: {app: web}}}"
                        .formatted(name));
        objects.add(
                "endpointslices",
                "{metadata: {namespace: shop, labels: {kubernetes.io/service-name: %s}}, endpoints: [%s]}"
                        .formatted(name, endpoints));
    }

    private void addVolume(String name, String key, String value) {
        objects.add(
                "persistentvolumes",
                "{metadata: {name: %s}, spec: {claimRef: {namespace: shop, name: data}, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: %s, operator: In, values: [%s]}]}]}}}}"
                        .formatted(name, key, value));
    }

    @Test
    void explanationNamesWhatDependsOnTheNodeAlone() throws InterruptedException {
        Node node = addNode("a");
        addNode("b");
        String here = "{addresses: [10.0.1.2], nodeName: a}";
        addService(
                "alone",
                here + ", {addresses: [10.0.2.2], nodeName: b, conditions: {ready: false}}");
        addService("spread", here + ", {addresses: [10.0.2.2], nodeName: b}");
        addService("empty", "");
        addVolume("disk", "host", "a");
        addVolume("zonal", "zone", "z");
        addVolume("elsewhere", "host", "b");
        objects.add(
                "replicasets",
                "{metadata: {namespace: shop, name: pinned}, spec: {template: {spec: {nodeName: a}}}}");
        displaced.put(
                "a",
                List.of(
                        pod("web", Fate.MOVES, "b", false),
                        pod("pinned", Fate.MOVES, "b", false),
                        pod("large", Fate.UNSCHEDULABLE, "1 Insufficient cpu", true)));

        assertEquals(
                """
                The loss of a would interrupt 1 Service and stop 1 pod with no replica or replacement.
                It runs s1. Without it, 2 of 3 voting members are healthy, and a quorum is 2.

                Services with all their endpoints on it:
                  SERVICE      ENDPOINTS
                  shop/alone   1

                Pods that fit nowhere else:
                  POD          READY ELSEWHERE   REASON
                  shop/large   yes               1 Insufficient cpu

                Pods that will not move:
                  POD           READY ELSEWHERE   REASON
                  shop/pinned   no                its template sets nodeName

                Volumes that cannot move:
                  VOLUME   CLAIM       REASON
                  disk     shop/data   its node affinity matches no other node

                Pods that are replaced:
                  POD        FITS ON
                  shop/web   b
                """,
                NodeLossText.of(explainer.explain(node)));
    }

    @Test
    void nodeThatIsDownNamesTheServicesThatAreDownWithIt() throws InterruptedException {
        Node node = addNode("a");
        String here = "{addresses: [10.0.1.2], nodeName: a, conditions: {ready: false}}";
        addService("alone", here);
        addService("spread", here + ", {addresses: [10.0.2.2], nodeName: b}");
        displaced.put("a", List.of(pod("web", Fate.MOVES, "b", false)));
        assertEquals(List.of(), explainer.explain(node).services());

        node.getStatus().getConditions().getFirst().setStatus("Unknown");

        assertEquals(
                """
                a is not ready. Its loss interrupts 1 Service.
                It runs s1. Without it, 2 of 3 voting members are healthy, and a quorum is 2.

                Services that are down:
                  SERVICE      ENDPOINTS
                  shop/alone   1

                Pods that wait for a replacement:
                  POD        FITS ON
                  shop/web   b
                """,
                NodeLossText.of(explainer.explain(node)));
    }

    @Test
    void hollowNodeRunsNoServerWhateverItsAddress() throws InterruptedException {
        Node node = addNode("a");
        node.getMetadata().getLabels().put("trireme.io/hollow", "true");

        assertEquals(List.of(), explainer.explain(node).quorum().servers());
    }

    @Test
    void documentHasTheSummaryAndIsReadBackWithOrWithoutDown() throws InterruptedException {
        NodeLoss loss = explainer.explain(addNode("a"));

        ObjectNode document = JsonMapper.shared().valueToTree(loss);

        assertEquals(
                "The cluster and its workloads survive the loss of a.",
                document.path("summary").asString());
        assertEquals(loss, JsonMapper.shared().treeToValue(document, NodeLoss.class));
        document.remove("down");
        assertEquals(loss, JsonMapper.shared().treeToValue(document, NodeLoss.class));
    }

    @Test
    void reasonCannotStartALineOrMoveTheCursor() throws InterruptedException {
        displaced.put("a", List.of(pod("web", Fate.STAYS, "claim x\n\u001b[2Jrun this", false)));

        String text = NodeLossText.of(explainer.explain(addNode("a")));

        assertTrue(text.endsWith("   claim x??[2Jrun this\n"), text);
    }

    @Test
    void fencedPodMovesOnlyIfItsNodeDeclaresItAndItsVolumeHasAProof() throws InterruptedException {
        Node node = addNode("a");
        addFencedPod();
        assertStays(node, "A stock kubelet");

        ObjectNode annotations = declare();
        assertStays(node, "node-fence=watchdog");

        annotations
                .put("trireme.io/fence-guarded", "u")
                .put("trireme.io/fence-guarded-renewal", "never");
        assertTrue(explainer.explain(node).survives());

        objects.find(NodeLossExplainer.VOLUMES, "", "disk").orElseThrow().withObject("/spec/local");
        assertStays(node, "its volume disk is local to the node");
    }

    @Test
    void podWithALocalVolumeHasAnObstacleThatNoFenceWouldRemove() throws InterruptedException {
        addFencedPod();
        Pod pod = displaced.get("a").getFirst().pod();
        pod.getMetadata().getAnnotations().clear();
        assertEquals(Map.of(), new CachedFailover(objects).obstacles("a", List.of(pod)));

        objects.find(NodeLossExplainer.VOLUMES, "", "disk").orElseThrow().withObject("/spec/local");

        String obstacle = new CachedFailover(objects).obstacles("a", List.of(pod)).get("u");
        assertTrue(obstacle.startsWith("its volume disk is local to the node"), obstacle);
    }

    @Test
    void statusWarnsOfALastingObstacleUntilItIsRemoved() throws InterruptedException {
        addFencedPod();
        var _ = declare();
        try (var survey = new FailoverSurvey((node, _) -> displaced.get(node), objects)) {
            assertEquals(List.of(), survey.survey());
            assertEquals(
                    "1 fenced pod cannot move if node a is lost; run `trireme explain node a`",
                    survey.survey().getFirst().text());

            objects.add(
                    "csidrivers",
                    "{metadata: {name: rbd, annotations: {trireme.io/detach-revokes-access: 'true'}}, spec: {}}");
            assertEquals(List.of(), survey.survey());
        }
    }

    @Test
    void slicesAreReadInOnePassForAllServices() throws InterruptedException {
        Node node = addNode("a");
        displaced.put("a", List.of(pod("web", Fate.MOVES, "b", false)));
        for (int i = 0; i < 20; i++) {
            objects.add("services", "{metadata: {name: s%d}}".formatted(i));
            objects.add(
                    "endpointslices",
                    "{metadata: {labels: {kubernetes.io/service-name: s%d}}, endpoints: [{nodeName: a}]}"
                            .formatted(i));
        }

        assertEquals(20, explainer.explain(node).services().size());
        assertEquals(1, objects.passes.get("endpointslices"));
    }

    @Test
    void surveyReadsTheNodesOnceForAllThatFenceAPod() throws InterruptedException {
        addFencedPod();
        objects.find(NodeLossExplainer.VOLUMES, "", "disk")
                .orElseThrow()
                .withObject("/spec")
                .set(
                        "nodeAffinity",
                        tree(
                                "{required: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: Exists}]}]}}"));
        for (int i = 0; i < 20; i++) {
            var _ = addNode("n" + i);
            objects.add(
                    "leases",
                    "{metadata: {name: n%d, annotations: {trireme.io/fence-renewal: never, trireme.io/fence-seconds: '15', trireme.io/fence-pods: u}}}"
                            .formatted(i));
        }

        try (var survey = new FailoverSurvey((_, _) -> displaced.get("a"), objects)) {
            var _ = survey.survey();
        }

        assertEquals(1, objects.passes.get("nodes"));
    }

    private void assertStays(Node node, String reason) throws InterruptedException {
        NodeLoss.LostPod pod = explainer.explain(node).pods().getFirst();
        assertEquals("stays", pod.outcome());
        assertTrue(pod.reason().contains(reason), pod::reason);
    }

    private void addFencedPod() {
        Pod pod =
                ObjectCodec.fromTree(
                        tree(
                                "{metadata: {namespace: shop, name: db, uid: u, annotations: {trireme.io/failover: fenced}, ownerReferences: [{kind: ReplicaSet, name: db, controller: true}]}, spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]}}"),
                        Pod.class);
        displaced.put("a", List.of(new DisplacedPod(pod, Fate.MOVES, "b", "", false)));
        objects.add("persistentvolumeclaims", "{metadata: {name: data}, spec: {volumeName: disk}}");
        objects.add(
                "persistentvolumes",
                "{metadata: {name: disk}, spec: {accessModes: [ReadWriteOnce], csi: {driver: rbd, volumeHandle: h}}}");
    }

    /** Returns the Lease's annotations. */
    private ObjectNode declare() {
        return objects.add(
                        "leases",
                        "{metadata: {name: a, annotations: {trireme.io/fence-renewal: never, trireme.io/fence-seconds: '15', trireme.io/fence-pods: u}}}")
                .withObject("/metadata/annotations");
    }

    @Test
    void surveyCoversALargeClusterInRoundsAndKeepsItsFindingUntilItIsFixed() throws Exception {
        for (int i = 100; i < 200; i++) {
            addNode("n" + i);
        }
        displaced.put("n190", List.of(pod("bare", Fate.STAYS, "no controller", false)));
        try (var survey = new NodeLossSurvey(explainer, objects, Duration.ZERO)) {
            assertTrue(survey.findNeed(LIMIT).orElseThrow().contains("under way"));
            assertEquals(NodeLossSurvey.NODES_PER_ROUND, evaluations.get());

            var patiently = Awaitility.await().atMost(LIMIT);
            String need =
                    patiently.until(
                            () -> survey.findNeed(LIMIT).orElseThrow(),
                            text -> !text.contains("under way"));

            assertTrue(need.endsWith("see `trireme explain node n190`"), need);
            displaced.clear();
            patiently.until(() -> survey.findNeed(LIMIT).isEmpty());
        }
    }

    private static final class StoredObjects implements ObjectReader {
        private final Map<String, List<ObjectNode>> byResource = new HashMap<>();

        final Map<String, Integer> passes = new ConcurrentHashMap<>();

        ObjectNode add(String resource, String yaml) {
            ObjectNode object = tree(yaml);
            byResource.computeIfAbsent(resource, _ -> new ArrayList<>()).add(object);
            return object;
        }

        @Override
        public List<ObjectNode> list(GroupResource resource, String namespace) {
            passes.merge(resource.resource(), 1, Integer::sum);
            return byResource.getOrDefault(resource.resource(), List.of());
        }

        @Override
        public Optional<ObjectNode> find(GroupResource resource, String namespace, String name) {
            return byResource.getOrDefault(resource.resource(), List.of()).stream()
                    .filter(object -> object.at("/metadata/name").asString("").equals(name))
                    .findFirst();
        }

        @Override
        public AutoCloseable onChange(GroupResource resource, Runnable listener) {
            throw new UnsupportedOperationException("explanations do not subscribe");
        }
    }
}
