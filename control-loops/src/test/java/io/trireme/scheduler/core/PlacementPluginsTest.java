package io.trireme.scheduler.core;

import static io.trireme.scheduler.core.TestCore.node;
import static io.trireme.scheduler.core.TestCore.pod;
import static io.trireme.scheduler.core.TestCore.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Messages, arguments and the cases that {@link SchedulerPropertyTest} does not generate. */
class PlacementPluginsTest {
    private static final String NONE_OF_THREE = "0/3 nodes are available: 3 node(s) ";
    private static final String NO_CPU = "0/1 nodes are available: 1 Insufficient cpu.";

    private final TestCore scheduler = TestCore.with();

    private static String required(String kind, String app) {
        return "affinity: {%s: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: host, labelSelector: {matchLabels: {app: %s}}}]}}"
                .formatted(kind, app);
    }

    @Test
    void fourthReplicaWithAntiAffinityAndPodsWithoutNeighbourOrDomainStayPending()
            throws InterruptedException {
        scheduler.put(node("a", "z"), node("b", "z"), node("c", "z"));
        var nodes = new TreeSet<String>();
        for (int i = 1; i <= 3; i++) {
            nodes.add(scheduler.schedule(pod("apart" + i, required("podAntiAffinity", "apart"))));
        }

        assertEquals(Set.of("a", "b", "c"), nodes);
        assertEquals(
                NONE_OF_THREE + "didn't match pod anti-affinity rules.",
                scheduler.schedule(pod("apart4", required("podAntiAffinity", "apart"))));
        assertEquals(
                NONE_OF_THREE + "didn't satisfy existing pods anti-affinity rules.",
                scheduler.schedule(pod("apart5", "")));
        assertEquals(
                NONE_OF_THREE + "didn't match pod affinity rules.",
                scheduler.schedule(pod("beside", required("podAffinity", "nobody"))));
        assertEquals(
                NONE_OF_THREE
                        + "didn't match pod topology spread constraints (missing required label).",
                scheduler.schedule(
                        pod(
                                "spread",
                                "topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]")));
    }

    @Test
    void matchLabelKeysSpreadEachRevisionOnItsOwn() throws InterruptedException {
        String spread =
                "nodeSelector: {host: a}, topologySpreadConstraints: [{maxSkew: 1, topologyKey: host, whenUnsatisfiable: DoNotSchedule, nodeAffinityPolicy: Ignore, labelSelector: {}, matchLabelKeys: [app]}]";
        scheduler.put(node("a", "z"), node("b", "z"));

        assertEquals("a", scheduler.schedule(pod("old1", spread)));
        assertEquals("a", scheduler.schedule(pod("new1", spread)));
        assertEquals(
                "0/2 nodes are available: 1 node(s) didn't match Pod's node affinity/selector, 1 node(s) didn't match pod topology spread constraints.",
                scheduler.schedule(pod("new2", spread)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "initContainers: [{name: i, resources: {requests: {cpu: '5'}}}]",
                "initContainers: [{name: s, restartPolicy: Always, resources: {requests: {cpu: '2'}}}], containers: [{name: c, resources: {requests: {cpu: '3'}}}]",
                "overhead: {cpu: 1m}, containers: [{name: c, resources: {requests: {cpu: '4'}}}]",
                "resources: {requests: {cpu: '5'}}, containers: [{name: c}]",
                "containers: [{name: c, resources: {requests: {cpu: 8Ei}}}, {name: d, resources: {requests: {cpu: '1e100'}}}]"
            })
    void everyPartOfAPodCountsTowardsItsRequests(String spec) throws InterruptedException {
        scheduler.put(node("a", "z"));

        assertEquals(NO_CPU, scheduler.schedule(pod("p", spec)));
    }

    @Test
    void extendedResourceIsCountedUnlessIgnored() throws InterruptedException {
        Pod pod = pod("p", requests("example.com/gpu: '1'"));
        var ignoring =
                TestCore.withArguments("NodeResourcesFit", "ignoredResourceGroups: [example.com]");
        scheduler.put(node("a", "z"));
        ignoring.put(node("a", "z"));

        assertEquals(
                "0/1 nodes are available: 1 Insufficient example.com/gpu.",
                scheduler.schedule(pod));
        assertEquals("a", ignoring.schedule(pod));
    }

    private static Pod resizing(int desired, int actual, String conditions) {
        Pod pod = pod("resizing", "nodeName: a, " + requests("cpu: '" + desired + "'"));
        pod.setStatus(
                TestCore.yaml(
                        PodStatus.class,
                        "{conditions: [%s], containerStatuses: [{name: c, resources: {requests: {cpu: '%d'}}}]}"
                                .formatted(conditions, actual)));
        return pod;
    }

    @Test
    void resizedPodHoldsTheLargerSizeUnlessThatIsInfeasible() throws InterruptedException {
        scheduler.put(node("a", "z"), resizing(1, 3, ""));
        assertEquals(NO_CPU, scheduler.schedule(pod("p", requests("cpu: '2'"))));

        scheduler.put(resizing(9, 1, ""));
        assertEquals(NO_CPU, scheduler.next());

        scheduler.put(
                resizing(9, 1, "{type: PodResizePending, status: 'True', reason: Infeasible}"));
        assertEquals("a", scheduler.next());
    }

    @Test
    void nodeRecoversFromPodsWhoseRequestsOverflow() throws InterruptedException {
        Pod huge = pod("huge1", "nodeName: a, " + requests("memory: 7Ei"));
        Pod other = pod("huge2", "nodeName: a, " + requests("memory: 7Ei"));
        scheduler.put(node("a", "z"), huge, other);
        assertEquals(
                "0/1 nodes are available: 1 Insufficient memory.",
                scheduler.schedule(pod("p", requests("memory: 8Gi"))));

        scheduler.delete(huge);
        scheduler.delete(other);

        assertEquals("a", scheduler.next());
        assertEquals(
                "0/1 nodes are available: 1 Insufficient memory.",
                scheduler.schedule(pod("q", requests("memory: '1'"))));
    }

    @Test
    void extremeNodesAndOddSelectorsStopNothing() throws InterruptedException {
        scheduler.put(
                node("negative", "z", "cpu: '-1', memory: '0'"),
                node("small", "z"),
                node("vast", "z", "cpu: 8Ei, memory: '1e30'"),
                TestCore.yaml(Node.class, "metadata: {name: bare}"),
                pod(
                        "odd",
                        "nodeName: small, affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{}, {topologyKey: host, labelSelector: {matchExpressions: [{key: app, operator: Near}]}}]}}"));

        assertEquals("vast", scheduler.schedule(pod("p", requests("cpu: '1', memory: 1Gi"))));
    }

    @Test
    void hostPortsConflictByProtocolAndAddress() throws InterruptedException {
        scheduler.put(
                node("a", "z"),
                pod(
                        "holder",
                        "nodeName: a, initContainers: [{name: s, restartPolicy: Always, ports: [{hostPort: 53, hostIP: 127.0.0.1}]}]"));

        assertEquals(
                "a",
                scheduler.schedule(
                        pod(
                                "udp",
                                "containers: [{name: c, ports: [{hostPort: 53, protocol: UDP}]}]")));
        assertEquals(
                "0/1 nodes are available: 1 node(s) didn't have free ports for the requested pod ports.",
                scheduler.schedule(pod("any", "containers: [{name: c, ports: [{hostPort: 53}]}]")));
        assertEquals(
                "a",
                scheduler.schedule(
                        pod(
                                "other",
                                "containers: [{name: c, ports: [{hostPort: 53, hostIP: 127.0.0.2}]}]")));
    }

    @Test
    void podWaitsForANodeThatDeclaresItsFeature() throws InterruptedException {
        scheduler.put(node("a", "z"));
        assertEquals(
                "0/1 nodes are available: 1 node(s) didn't match Pod's required features.",
                scheduler.schedule(
                        pod(
                                "p",
                                "containers: [{name: c, restartPolicyRules: [{action: RestartAllContainers}]}]")));

        Node upgraded = node("a", "z");
        upgraded.getStatus().setDeclaredFeatures(List.of("RestartAllContainersOnContainerExits"));
        scheduler.put(upgraded);

        assertEquals("a", scheduler.next());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{type: LeastAllocated} | 81",
                "{type: MostAllocated} | 18",
                "{type: MostAllocated, resources: [{name: cpu, weight: 3}, {name: memory}]} | 21",
                "{type: RequestedToCapacityRatio, requestedToCapacityRatio: {shape: [{utilization: 0, score: 0}, {utilization: 50, score: 10}]}} | 37"
            })
    void scoringStrategyRatesAQuarterOfTheCpuAndAnEighthOfTheMemory(String strategy, long score) {
        var configured = TestCore.withArguments("NodeResourcesFit", "scoringStrategy: " + strategy);
        configured.put(node("a", "z"));

        assertEquals(
                score,
                configured
                        .core
                        .evaluate(pod("p", requests("cpu: '1', memory: 1Gi")))
                        .nodes()
                        .getFirst()
                        .scores()
                        .get("NodeResourcesFit"));
    }

    @Test
    void addedAffinityAppliesToEveryPod() throws InterruptedException {
        var configured =
                TestCore.withArguments(
                        "NodeAffinity",
                        "addedAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: host, operator: In, values: [b]}]}]}}");
        configured.put(node("a", "z"));

        assertEquals(
                "0/1 nodes are available: 1 node(s) didn't match scheduler-enforced node affinity.",
                configured.schedule(pod("p", "")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "NodePorts | colour: red | NodePortsArgs: unknown field \"colour\"",
                "NodeResourcesFit | scoringStrategy: {tipe: x} | NodeResourcesFitArgs.scoringStrategy: unknown field \"tipe\"",
                "NodeAffinity | addedAffinity: {required: {}} | NodeAffinityArgs.addedAffinity: unknown field \"required\"",
                "InterPodAffinity | hardPodAffinityWeight: 101 | InterPodAffinityArgs.hardPodAffinityWeight: must be an integer from 0 to 100, not 101",
                "PodTopologySpread | {defaultingType: List, defaultConstraints: [{maxSkew: 1}]} | PodTopologySpreadArgs.defaultConstraints[0].topologyKey: is required"
            })
    void badArgumentIsNamed(String plugin, String arguments, String message) {
        assertEquals(
                message,
                assertThrows(
                                IllegalArgumentException.class,
                                () -> TestCore.withArguments(plugin, arguments))
                        .getMessage());
    }

    @Test
    void rejectionNamesOnlyTheFirstOfManyMissingResources() throws InterruptedException {
        String amounts =
                IntStream.range(0, 2000)
                        .mapToObj("example.com/r%04d: '1'"::formatted)
                        .collect(Collectors.joining(", "));
        scheduler.put(node("a", "z"));

        String message = scheduler.schedule(pod("p", requests(amounts)));

        assertEquals(16, message.split("Insufficient", -1).length - 1);
    }
}
