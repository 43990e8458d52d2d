package io.trireme.scheduler.plugins;

import static io.trireme.api.kinds.Fields.objects;
import static io.trireme.api.kinds.Fields.text;
import static io.trireme.controllers.device.TestDevices.ONE_GPU;
import static io.trireme.controllers.device.TestDevices.claim;
import static io.trireme.controllers.device.TestDevices.devicesOf;
import static io.trireme.controllers.device.TestDevices.gpuClass;
import static io.trireme.controllers.device.TestDevices.object;
import static io.trireme.controllers.device.TestDevices.slice;
import static io.trireme.controllers.device.TestDevices.tree;
import static io.trireme.scheduler.plugins.PluginCluster.eventually;
import static io.trireme.scheduler.plugins.PluginCluster.node;
import static io.trireme.scheduler.plugins.PluginCluster.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.api.pod.PodStates;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.controllers.device.ResourceSlice;
import io.trireme.scheduler.explain.Explainer;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerPolicy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class DynamicResourcesTest {
    private static final String GPU = "d.io/gpu";

    private final PluginCluster cluster = new PluginCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    static Stream<Named<JsonNode>> cases() throws IOException {
        try (var in = DynamicResourcesTest.class.getResourceAsStream("device-allocation.yaml")) {
            return tree(new String(in.readAllBytes(), UTF_8))
                    .valueStream()
                    .map(one -> Named.of(text(one, "name"), one));
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void claimsGetTheDevicesOfTheTable(JsonNode example) {
        ResourceSlice slice = slice("n1", "");
        var spec = ((ObjectNode) slice.spec()).set("devices", example.get("devices"));
        example.path("slice").forEachEntry(spec::set);
        cluster.add(node("n1", 1), gpuClass(""), slice);
        cluster.start();

        int count = 0;
        for (ObjectNode step : objects(example, "claims")) {
            if (step.get("exactly") instanceof ObjectNode exactly) {
                step.putArray("requests")
                        .addObject()
                        .put("name", "r")
                        .putObject("exactly")
                        .put("deviceClassName", "gpu")
                        .setAll(exactly);
            }
            String name = "c" + count++;
            cluster.addClaiming(
                    name,
                    "requests: %s, constraints: %s"
                            .formatted(step.get("requests"), step.get("constraints")));
            if (step.has("gets")) {
                cluster.awaitOutcome(name, "n1");
            } else {
                cluster.awaitMessage(name, text(step, "says"));
                assertNoSchedulerError(name);
            }
            assertEquals(text(step, "gets"), devicesOf(cluster.storedClaim(name)), name);
        }
    }

    @Test
    void allocationNamesTheNodeAndCarriesOpaqueParametersUnchanged() {
        String opaque =
                "opaque: {driver: d.io, parameters: {apiVersion: v1, kind: Pod, metadata: 7, x: null}}";
        cluster.add(
                node("n1", 1), gpuClass("config: [{" + opaque + "}]"), slice("n1", "{name: a}"));
        cluster.addClaiming(
                "p",
                """
                requests: [{name: r, firstAvailable: [{name: s, deviceClassName: gpu}, {name: t, deviceClassName: gpu}]}],
                config: [{requests: [r/t], %s}, {requests: [r], %1$s}]\
                """
                        .formatted(opaque));
        cluster.start();

        cluster.awaitOutcome("p", "n1");
        ResourceClaim claim = cluster.storedClaim("p");
        assertEquals(
                tree(
                        """
                        devices:
                          results: [{request: r/s, driver: d.io, pool: n1, device: a}]
                          config: [{source: FromClass, requests: [r/s], %s}, {source: FromClaim, requests: [r], %1$s}]
                        nodeSelector: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [n1]}]}]}
                        """
                                .formatted(opaque)),
                ((ObjectNode) claim.allocation()).without("allocationTimestamp"));
        assertTrue(claim.reservedFor(cluster.stored("p")));
        assertEquals(List.of(ResourceClaim.FINALIZER), claim.getFinalizers());
    }

    @Test
    void podIsRetriedAsItsClaimClassAndDevicesAppear() {
        cluster.add(node("n1", 1), user("p", "c", ""));
        cluster.start();
        cluster.awaitMessage("p", "resourceclaim \"c\" not found");
        cluster.add(claim("c", ONE_GPU));
        cluster.awaitMessage("p", "device class gpu does not exist");
        cluster.add(gpuClass(""));
        cluster.awaitMessage("p", "no device matches");
        cluster.add(slice("n1", "{name: a}"));
        cluster.awaitOutcome("p", "n1");
    }

    @Test
    void onlyTheNewestGenerationOfAPoolIsUsed() {
        ResourceSlice newer = slice("n1", "{name: b}");
        newer.getMetadata().setName("newer");
        newer.spec().withObjectProperty("pool").put("generation", 1);
        cluster.add(node("n1", 1), gpuClass(""), slice("n1", "{name: a}"), newer);
        cluster.addClaiming("p", ONE_GPU);
        cluster.start();

        eventually(() -> assertEquals("r=b", devicesOf(cluster.storedClaim("p"))));
    }

    @Test
    void podsOfOneClaimFollowItsDevice() {
        addTwoNodes("{name: a}", "{name: b}");
        cluster.add(claim("c", ONE_GPU));
        IntStream.range(0, 20).forEach(i -> cluster.add(user("p" + i, "c", "")));
        cluster.start();

        eventually(() -> assertEquals(20, cluster.storedClaim("c").consumers().size()));
        String node = text(cluster.storedClaim("c").results().getFirst(), "pool");
        IntStream.range(0, 20).forEach(i -> cluster.awaitOutcome("p" + i, node));
    }

    @Test
    void nodeWithTheEarlierSubrequestWins() {
        addTwoNodes("{name: a}", "{name: b}, {name: c}");
        cluster.addClaiming(
                "p",
                "requests: [{name: r, firstAvailable: [{name: s, deviceClassName: gpu, count: 2}, {name: t, deviceClassName: gpu}]}]");
        cluster.start();

        cluster.awaitOutcome("p", "n2");
    }

    @Test
    void unusedAllocationOnTheWrongNodeIsReplaced() throws InterruptedException {
        addTwoNodes("{name: a}", "{name: b}");
        cluster.add(
                claim("c", ONE_GPU), user("p", "c", "nodeSelector: {kubernetes.io/hostname: n1}"));
        cluster.start();
        cluster.awaitOutcome("p", "n1");
        cluster.add(user("q", "c", "nodeSelector: {kubernetes.io/hostname: n2}"));
        cluster.awaitMessage("q", "resourceclaim not available on the node");
        assertEquals("r=a", devicesOf(cluster.storedClaim("c")));

        patchStatus("c", "reservedFor: null");

        cluster.awaitOutcome("q", "n2");
        assertEquals("r=b", devicesOf(cluster.storedClaim("c")));
    }

    @Test
    void bindingWaitsForTheDriverAndStartsOverAfterItsFailure() throws InterruptedException {
        addTwoNodes("{name: a, bindingConditions: [Up], bindingFailureConditions: [Down]}", "");
        cluster.addClaiming("p", ONE_GPU);
        cluster.start();
        String report =
                "devices: [{driver: d.io, pool: n1, device: a, conditions: [{status: 'True', type: ";
        eventually(() -> assertTrue(cluster.storedClaim("p").allocated()));
        eventually(() -> assertEquals("n1", PodInfo.of(cluster.stored("p")).nominatedNodeName()));

        patchStatus("p", report + "Down}]}]");
        eventually(() -> {
            ResourceClaim claim = cluster.storedClaim("p");
            assertTrue(claim.allocated() && !claim.status().has("devices"));
        });
        eventually(() ->
                assertTrue(
                        cluster.server().stored(Event.class).stream()
                                .anyMatch(event ->
                                        event.getMessage()
                                                .contains("device binding failed for claim p"))));
        assertEquals("", PodStates.node(cluster.stored("p")));

        patchStatus("p", report + "Up}]}]");
        cluster.awaitOutcome("p", "n1");
    }

    @Test
    void bindingThatTheDriverNeverConfirmsTimesOut() {
        addTwoNodes("{name: a, bindingConditions: [Up], bindingFailureConditions: [Down]}", "");
        cluster.addClaiming("p", ONE_GPU);
        Profile all = DefaultPlugins.registry().defaultProfile(Profile.DEFAULT_NAME);
        var arguments = Map.of("DynamicResources", tree("bindingTimeout: 1ms"));
        var profile = new Profile(all.schedulerName(), all.plugins(), all.weights(), arguments, 0);
        cluster.start(config -> config.withPolicy(SchedulerPolicy.of(profile)));

        cluster.awaitMessage("p", "device binding timed out for claim p");
        assertNoSchedulerError("p");
    }

    /** Without a bound, each of these searches would visit 2^31 subsets. */
    @Test
    void explodingSearchesHideNeitherOtherPodsNorOtherNodes() {
        addTwoNodes(numaDevices(62, 2), numaDevices(32, 1));
        for (int i = 0; i < 4; i++) {
            cluster.addClaiming(
                    "p" + i,
                    "requests: [{name: r, exactly: {deviceClassName: gpu, count: 32}}], constraints: [{matchAttribute: d.io/numa}]");
        }
        cluster.addClaiming("small", ONE_GPU);
        cluster.start();

        cluster.awaitOutcome("p0", "n2");
        cluster.awaitOutcome("small", "n1");
        cluster.awaitMessage("p3", " cost");
        assertNoSchedulerError("p3");
    }

    @Test
    void costlySelectorIsStopped() {
        addTwoNodes(numaDevices(128, 1), "");
        String loops = "[0,1,2,3,4,5,6,7,8,9].exists(x, ".repeat(4) + "x < 0" + ")".repeat(4);
        cluster.addClaiming(
                "p",
                "requests: [{name: r, exactly: {deviceClassName: gpu, selectors: [{cel: {expression: '"
                        + loops
                        + "'}}]}}]");
        cluster.start();

        cluster.awaitMessage("p", "the search exceeds the cost limit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"d.io/gpu", "deviceclass.resource.kubernetes.io/gpu"})
    void extendedResourceComesFromAClassUnlessTheNodeOffersIt(String resource) {
        String spec = "containers: [" + container("c", resource, 1) + "]";
        cluster.add(node("n1", 1), slice("n1", "{name: a}"), object(Pod.class, "p", spec));
        cluster.start();
        cluster.awaitMessage("p", "Insufficient " + resource);

        cluster.add(gpuClass("extendedResourceName: d.io/gpu"));
        cluster.awaitOutcome("p", "n1");
        assertEquals("container-0-request-0=a", devicesOf(extendedClaim("p")));
        cluster.add(object(Pod.class, "q", spec));
        cluster.awaitMessage("q", "too few free devices");

        cluster.add(offering(resource));
        cluster.awaitOutcome("q", "n2");
        assertEquals(1, cluster.server().stored(ResourceClaim.class).size());
    }

    @Test
    void initContainersBorrowFromContainersThatStartLater() {
        String sidecar = container("side, restartPolicy: Always", GPU, 1);
        cluster.add(
                node("n1", 1),
                gpuClass("extendedResourceName: d.io/gpu"),
                slice("n1", numaDevices(4, 1)),
                object(
                        Pod.class,
                        "p",
                        "initContainers: [%s, %s, %s], containers: [%s]"
                                .formatted(
                                        sidecar,
                                        container("two", GPU, 2),
                                        container("three", GPU, 3),
                                        container("main", GPU, 1))));
        cluster.start();

        cluster.awaitOutcome("p", "n1");
        assertEquals(
                "0=d0 2=d1 2=d2 3=d3",
                devicesOf(extendedClaim("p")).replaceAll("container-|-request-0", ""));
        assertEquals(
                "side=0 main=3 two=3 three=3 two=2 three=2",
                cluster
                        .stored("p")
                        .getStatus()
                        .getExtendedResourceClaimStatus()
                        .getRequestMappings()
                        .stream()
                        .map(one -> one.getContainerName() + "=" + one.getRequestName())
                        .collect(Collectors.joining(" "))
                        .replaceAll("container-|-request-0", ""));
    }

    @Test
    void claimOfAFailedBindingIsReleasedIfTheNextNodeNeedsNone() throws InterruptedException {
        cluster.server()
                .intercept(call -> {
                    if (call.pathAndQuery().contains("/binding")
                            && new String(call.body(), UTF_8).contains("\"n1\"")) {
                        throw new ApiClientException(ApiStatus.badRequest("not there"));
                    }
                });
        Node first = cluster.server().add(node("n1", 1));
        cluster.add(
                gpuClass("extendedResourceName: d.io/gpu"),
                slice("n1", "{name: a}"),
                object(Pod.class, "p", "containers: [" + container("c", GPU, 1) + "]"));
        cluster.start();
        cluster.awaitMessage("p", "not there");
        String claim = extendedClaim("p").name();

        cluster.add(offering(GPU));
        cluster.client().resource(Node.class).delete(first);

        cluster.awaitOutcome("p", "n2");
        assertEquals(Optional.empty(), PodResourceClaims.findExtended(cluster.stored("p")));
        eventually(() -> assertFalse(cluster.storedClaim(claim).allocated()));
    }

    @Test
    void explanationNamesTheRequestAndItsClaim() throws InterruptedException {
        addTwoNodes("", "");
        cluster.addClaiming("p", ONE_GPU);
        cluster.start();
        cluster.awaitMessage("p", "2 cannot allocate");

        Pod pod = cluster.stored("p");
        String explanation =
                new Explainer(pod, cluster.scheduler().evaluate(pod), _ -> Map.of())
                        .explain(1)
                        .toString();

        assertTrue(explanation.contains("no device matches request r of claim p"), explanation);
        assertTrue(explanation.contains("kubectl describe resourceclaim p -n shop"), explanation);
    }

    private ResourceClaim extendedClaim(String pod) {
        return cluster.storedClaim(
                PodResourceClaims.findExtended(cluster.stored(pod)).orElseThrow().name());
    }

    private static Node offering(String resource) {
        Node node = node("n2", 1);
        node.getStatus().getAllocatable().put(resource, new Quantity("1"));
        return node;
    }

    private static String container(String name, String resource, int count) {
        return "{name: %s, image: i, resources: {requests: {%s: '%d'}}}"
                .formatted(name, resource, count);
    }

    /** A lasting error would report the scheduler as stalled. */
    private void assertNoSchedulerError(String pod) {
        assertEquals(
                "Unschedulable",
                PodStates.condition(cluster.stored(pod), "PodScheduled").orElseThrow().getReason());
    }

    private void addTwoNodes(String first, String second) {
        cluster.add(
                node("n1", 1),
                node("n2", 1),
                gpuClass(""),
                slice("n1", first),
                slice("n2", second));
    }

    private void patchStatus(String claim, String status) throws InterruptedException {
        cluster.client()
                .resource(ResourceClaim.class)
                .patchStatus(
                        new ObjectKey("shop", claim),
                        PatchType.MERGE,
                        tree("status: {" + status + "}"));
    }

    private static Pod user(String name, String claim, String spec) {
        return pod(
                name, 0, "resourceClaims: [{name: a, resourceClaimName: " + claim + "}], " + spec);
    }

    private static String numaDevices(int count, int groups) {
        return IntStream.range(0, count)
                .mapToObj(
                        i -> "{name: d%d, attributes: {numa: {int: %d}}}".formatted(i, i % groups))
                .collect(Collectors.joining(","));
    }
}
