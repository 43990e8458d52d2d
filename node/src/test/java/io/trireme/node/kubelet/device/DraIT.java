package io.trireme.node.kubelet.device;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.Empty;
import io.trireme.node.kubelet.dra.v1alpha1.DraHealthApi.DeviceHealth;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

@Tag("linux")
final class DraIT {
    private static final List<String> BOTH = List.of("test.io/gpu=a", "test.io/gpu=ab");
    private static final String PREFIX = "DRA driver test.io, ResourceClaim c: ";

    @TempDir Path root;
    private final DeviceNode node = new DeviceNode();
    private TestDraDriver driver;

    @BeforeEach
    void start() {
        node.api.server.add(TestDraDriver.claim("c", "gpu0", "first", "second"));
        restartWithDriver("v1");
    }

    @AfterEach
    void stop() {
        driver.close();
        node.close();
    }

    private void restartWithDriver(String version) {
        node.stop();
        if (driver != null) {
            driver.close();
        }
        driver = new TestDraDriver(root, node.loops, "test.io", version);
        node.start(root);
        DeviceNode.await().until(() -> !driver.registrar.statuses.isEmpty());
    }

    private Pod pod(String name, String claim) {
        return node.pod(
                name,
                """
                `resourceClaims`:[{`name`:`r`,`resourceClaimName`:`%s`}],`containers`:[
                {`name`:`all`,`resources`:{`claims`:[{`name`:`r`}]}},{`name`:`none`},
                {`name`:`one`,`resources`:{`claims`:[{`name`:`r`,`request`:`a`}]}}]\
                """
                        .formatted(claim));
    }

    private Pod prepared(String name) throws InterruptedException {
        Pod pod = pod(name, "c");
        assertEquals("", node.prepare(pod));
        return pod;
    }

    private List<String> cdi(Pod pod, String container) throws InterruptedException {
        return node.configure(pod, container).getCdiDevicesList().stream()
                .map(Cri.CDIDevice::getName)
                .toList();
    }

    @Test
    void containersGetTheDevicesOfTheirRequestsEvenWithoutDriverAndApi() throws Exception {
        Pod pod = prepared("first");
        driver.close();
        node.api.becomeUnreachable();
        node.start(root);

        assertEquals(BOTH, cdi(pod, "all"));
        assertEquals(List.of("test.io/gpu=a"), cdi(pod, "one"));
        assertEquals(List.of(), cdi(pod, "none"));
        var listed =
                node.podResources(api -> api.list(Empty.getDefaultInstance()))
                        .getPods(0)
                        .getContainers(2)
                        .getClaims(0);
        assertEquals("c", listed.getName());
        assertEquals("test.io/gpu=a", listed.getDevices(0).getCdiDevices(0).getName());
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1", "v1beta1"})
    void sharedClaimIsUnpreparedAfterItsLastPod(String version) throws Exception {
        Pod first = prepared("first");
        restartWithDriver(version);
        node.devices.release(prepared("second"));
        assertEquals(List.of("prepare c"), driver.calls);
        node.devices.release(first);
        assertEquals(List.of("prepare c", "unprepare c"), driver.calls);
    }

    @Test
    void recreatedClaimWaitsUntilTheOldOneIsUnprepared() throws Exception {
        Pod first = prepared("first");
        var claims = node.api.client.resource(ResourceClaim.class);
        assertTrue(claims.delete(claims.require("ns", "c")));
        node.api.server.add(TestDraDriver.claim("c", "gpu1", "next"));
        Pod next = pod("next", "c");

        assertTrue(node.prepare(next).contains("old ResourceClaim with same name c"));
        node.devices.release(first);
        assertEquals("", node.prepare(next));
    }

    @Test
    void reallocatedDeviceWaitsUntilItsEarlierClaimIsUnprepared() throws Exception {
        Pod first = prepared("first");
        restartWithDriver("v1");
        node.api.server.add(TestDraDriver.claim("next", "gpu0", "next"));
        var admin = TestDraDriver.claim("admin", "gpu0", "admin");
        admin.getStatus().getAllocation().getDevices().getResults().getFirst().setAdminAccess(true);
        node.api.server.add(admin);
        Pod next = pod("next", "next");

        assertTrue(node.prepare(next).contains("another pod still holds"));
        assertEquals("", node.prepare(pod("admin", "admin")));
        node.devices.release(first);
        assertEquals("", node.prepare(next));
        assertEquals(List.of("prepare admin", "unprepare c", "prepare next"), driver.calls);
    }

    @Test
    void failedPreparationNamesTheDriverAndIsUndone() throws Exception {
        Pod pod = pod("first", "c");
        driver.cdiKind = "?";
        assertEquals(PREFIX + "returned the invalid CDI device name \"?=a\"", node.prepare(pod));
        driver.error = "on fire";
        assertEquals(PREFIX + "NodePrepareResources failed: on fire", node.prepare(pod));
        driver.skips = true;
        assertEquals(PREFIX + "NodePrepareResources skipped the claim", node.prepare(pod));

        restartWithDriver("v1");
        node.devices.release(pod);
        assertEquals(List.of("unprepare c"), driver.calls);
    }

    @Test
    void podOfARejectedDriverWaitsAndHoldsNothing() throws Exception {
        restartWithDriver("v9");
        assertEquals(
                "none of the services [v9.DRAPlugin] is v1.DRAPlugin or v1beta1.DRAPlugin",
                driver.registrar.statuses.getFirst().getError());
        Pod pod = pod("first", "c");
        assertEquals(PREFIX + "the driver is not registered", node.prepare(pod));
        assertFalse(node.devices.holdsClaims(pod));
    }

    @Test
    void unusableClaimNeverReachesTheDriver() throws Exception {
        assertEquals(
                "ResourceClaim c is not reserved for this pod", node.prepare(pod("stranger", "c")));
        assertTrue(node.prepare(pod("p", "x")).startsWith("cannot get ResourceClaim x"));
        Pod generated =
                node.pod(
                        "first", "`resourceClaims`:[{`name`:`r`,`resourceClaimTemplateName`:`t`}]");
        assertEquals("the ResourceClaim for r is not created yet", node.prepare(generated));
        generated
                .getStatus()
                .setResourceClaimStatuses(List.of(new PodResourceClaimStatus("r", "c")));
        assertEquals("ResourceClaim c was not created for this pod", node.prepare(generated));
        node.containerd = "v1.6.20";
        assertEquals(
                "spec.resourceClaims needs containerd 1.7 or later, with enable_cdi = true",
                node.prepare(pod("second", "c")));
        node.containerd = "v1.7.28";
        node.cdiDisabled = true;
        assertEquals(
                "spec.resourceClaims needs containerd 1.7 or later, with enable_cdi = true",
                node.prepare(pod("third", "c")));
        assertEquals(List.of(), driver.calls);
    }

    @Test
    void extendedResourceComesFromItsClaim() throws Exception {
        Pod pod = node.pod("first", "`containers`:[{`name`:`app`}]");
        pod.setStatus(
                FakeNode.parse(
                        PodStatus.class,
                        """
                        {`extendedResourceClaimStatus`:{`resourceClaimName`:`c`,`requestMappings`:[
                        {`containerName`:`app`,`resourceName`:`test.io/gpu`,`requestName`:`ab`}]}}\
                        """));
        assertEquals("", node.prepare(pod));
        assertEquals(List.of("test.io/gpu=ab"), cdi(pod, "app"));
    }

    @Test
    void storedFormatIsRead() throws Exception {
        Pod pod = pod("first", "c");
        Files.writeString(
                Files.createDirectories(root.resolve("pods/first")).resolve("claims.json"),
                """
                [{"namespace":"ns","name":"c","uid":"u","driver":"test.io","exclusive":["p/d"],
                  "devices":[{"pool":"p","name":"d","requests":[],"cdiIds":["a/b=c"]}]}]\
                """);
        node.start(root);
        assertEquals(List.of("a/b=c"), cdi(pod, "one"));
    }

    @Test
    void slicesOfGoneDriversAreDeleted() {
        addSlice("stale", "n1", "gone.io");
        addSlice("foreign", "n2", "test.io");
        node.timeouts = new DeviceManager.Timeouts(Duration.ofMinutes(1), Duration.ofMillis(500));
        restartWithDriver("v1");
        DeviceNode.await().until(this::slices, Set.of("foreign")::equals);
        addSlice("own", "n1", "test.io");
        DeviceNode.await()
                .during(Duration.ofMillis(700))
                .until(this::slices, Set.of("foreign", "own")::equals);

        // The registrar's socket stays, as it does after a kill.
        driver.server.close();
        DeviceNode.await().until(this::slices, Set.of("foreign")::equals);
    }

    private void addSlice(String name, String nodeName, String driverName) {
        node.api.server.add(
                FakeNode.parse(
                        ResourceSlice.class,
                        "{`metadata`:{`name`:`%s`},`spec`:{`nodeName`:`%s`,`driver`:`%s`}}"
                                .formatted(name, nodeName, driverName)));
    }

    private Set<String> slices() {
        return node.api.server.stored(ResourceSlice.class).stream()
                .map(slice -> slice.getMetadata().getName())
                .collect(Collectors.toSet());
    }

    @Test
    void healthLastsUntilItsTimeoutOrTheDriversExit() throws Exception {
        Pod pod = prepared("first");
        var lasting = DeviceHealth.newBuilder().setTimeoutSeconds(Long.MAX_VALUE);
        node.awaitHealth(pod, "none");
        node.awaitHealth(pod, "one", "claim:r/a test.io/gpu=a Unknown");

        driver.report("ab", lasting.setState(DeviceHealth.State.HEALTHY));
        driver.report(
                "a", lasting.setState(DeviceHealth.State.UNHEALTHY).setMessage("é".repeat(600)));
        node.awaitHealth(
                pod, "one", "claim:r/a test.io/gpu=a Unhealthy " + "é".repeat(510) + "...");

        driver.report("a", lasting.setTimeoutSeconds(1));
        node.awaitHealth(
                pod, "all", "claim:r test.io/gpu=a Unknown", "claim:r test.io/gpu=ab Healthy");

        driver.server.close();
        node.awaitHealth(
                pod, "all", "claim:r test.io/gpu=a Unknown", "claim:r test.io/gpu=ab Unknown");
    }
}
