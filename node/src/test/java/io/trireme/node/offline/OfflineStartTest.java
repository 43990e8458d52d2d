package io.trireme.node.offline;

import static io.trireme.node.offline.ResumablePodsTest.yaml;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.client.WatchOptions;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.InformerOptions;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.node.NodeContext;
import io.trireme.node.RestoredVersion;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.kubelet.volume.LocalVolumeDirectories;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** An agent's informers and reads across reboots and outages of a fake server. */
final class OfflineStartTest {
    private static final Duration SHORT = Duration.ofMillis(5);
    private static final StateKey PAGE = StateKey.ofObject(ConfigMap.class, "shop", "page");

    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final ApiClient admin = new ApiClient(server);

    @TempDir Path directory;

    /** The status with which the server rejects everything; 0 for no response, 200 for none. */
    private volatile int status = 200;

    private final AtomicBoolean nextProbeFails = new AtomicBoolean();
    private final AtomicBoolean nextProbeHangs = new AtomicBoolean();
    private volatile List<Pod> running = List.of();
    private volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private OfflineStart start;
    private SharedInformers informers;
    private ApiClient client;
    private Informer<Pod> pods;
    private Informer<Service> services;
    private Informer<EndpointSlice> slices;
    private Pod web;

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).pollInterval(SHORT);
    }

    @BeforeEach
    void createCluster() {
        server.add(yaml(Node.class, "{metadata: {name: n1}}"));
        server.add(yaml(Service.class, "{metadata: {namespace: shop, name: web}}"));
        server.add(
                yaml(ConfigMap.class, "{metadata: {namespace: shop, name: page}, data: {a: b}}"));
        server.add(yaml(Secret.class, "{metadata: {namespace: shop, name: login}}"));
        web = addPod("web", "configMapRef: {name: page}");
        addPod("db", "secretRef: {name: login}");
        server.add(
                yaml(
                        EndpointSlice.class,
                        """
                        metadata: {namespace: shop, name: web}
                        addressType: IPv4
                        endpoints:
                        - {addresses: [10.0.1.2], nodeName: n1, targetRef: {kind: Pod, uid: "%s"}}
                        - {addresses: [10.0.1.3], nodeName: n1, targetRef: {kind: Pod, uid: job}}
                        - {addresses: [10.0.2.2], nodeName: n2, targetRef: {kind: Pod, uid: far}}
                        """
                                .formatted(web.getMetadata().getUid())));
    }

    private Pod addPod(String name, String source) {
        return server.add(
                yaml(
                        Pod.class,
                        """
                        metadata: {namespace: shop, name: %s}
                        spec: {nodeName: n1, restartPolicy: Always, containers: [{envFrom: [{%s}]}]}
                        status: {phase: Running}
                        """
                                .formatted(name, source)));
    }

    private void startAgent(String boot, SavedStateMode mode) throws IOException {
        stopAgent();
        var timing = new OfflineStart.Timing(Duration.ZERO, SHORT, SHORT, SHORT);
        start =
                OfflineStart.open(
                        new OfflineStart.Settings(directory, mode, "n1", boot, () -> now, timing),
                        new ApiClient(new Network()));
        client = start.client();
        informers = new SharedInformers(client, new Random(1), new MetricRegistry());
        pods = informers.informer(Pod.class, InformerOptions.fields("spec.nodeName=n1"));
        services = informers.informer(Service.class);
        slices = informers.informer(EndpointSlice.class);
        informers.start();
        start.follow(informers, Optional.of(() -> running));
    }

    @AfterEach
    void stopAgent() {
        if (start != null) {
            informers.close();
            start.close();
        }
    }

    private void saveFirstBoot(SavedStateMode mode) throws IOException {
        startAgent("first", mode);
        eventually().until(() -> isSaved(StateKey.ofPod(web)));
    }

    private boolean isSaved(StateKey key) {
        return Files.exists(directory.resolve(key.fileName()));
    }

    private void rebootOffline(SavedStateMode mode) throws IOException {
        stopAgent();
        status = 0;
        startAgent("second", mode);
        eventually().until(pods::hasSynced);
    }

    private List<String> podNames() {
        return pods.list().stream().map(pod -> pod.getMetadata().getName()).toList();
    }

    @Test
    void rebootedNodeUsesTheSavedStateUntilAServerHasAQuorum() throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        stopAgent();
        admin.resource(Pod.class)
                .delete("shop", "web", DeleteOptions.DEFAULT.withGracePeriodSeconds(0));
        status = 503;

        startAgent("second", SavedStateMode.NO_SECRETS);

        eventually().until(() -> pods.hasSynced() && services.hasSynced());
        assertEquals(List.of("web"), podNames());
        assertEquals(1, services.list().size());
        assertFalse(RestoredVersion.hasSyncedWithServer(pods));
        assertEquals(
                Map.of("a", "b"),
                client.resource(ConfigMap.class).require("shop", "page").getData());
        status = 200;
        eventually().until(() -> RestoredVersion.hasSyncedWithServer(pods));
        assertEquals(List.of("db"), podNames());
        eventually().until(() -> !isSaved(StateKey.ofPod(web)) && !isSaved(PAGE));
    }

    @Test
    void savedStateIsNotUsedAfterAContactInTheSameBoot() throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        startAgent("second", SavedStateMode.NO_SECRETS);
        eventually().until(pods::hasSynced);
        assertTrue(RestoredVersion.hasSyncedWithServer(pods));
        status = 0;

        startAgent("second", SavedStateMode.NO_SECRETS);

        assertThrows(
                ApiUnreachableException.class,
                () -> client.resource(Service.class).list("", ListOptions.ALL));
    }

    @Test
    void stateOfANodeThatWasOffForOverThreeDaysExpiresForGood() throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        awaitUseRecorded();
        stopAgent();
        now = now.plus(Duration.ofHours(73));
        status = 0;

        for (String boot : List.of("second", "third")) {
            startAgent(boot, SavedStateMode.NO_SECRETS);
            awaitUseRecorded();

            assertThrows(
                    ApiUnreachableException.class,
                    () -> client.resource(Service.class).list("", ListOptions.ALL));
        }
        assertFalse(isSaved(StateKey.ofPod(web)));
    }

    @ParameterizedTest
    @ValueSource(ints = {71, -100_000})
    void stateOutlastsALongOutageOfTheServersAndAClockThatIsBehind(int hoursBetweenBoots)
            throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        for (int boot = 0; boot < 3; boot++) {
            awaitUseRecorded();
            stopAgent();
            now = now.plus(Duration.ofHours(hoursBetweenBoots));

            rebootOffline(SavedStateMode.NO_SECRETS);

            assertEquals(List.of("web"), podNames());
        }
    }

    private void awaitUseRecorded() {
        eventually().until(new StateFiles(directory)::findLastUse, Optional.of(now)::equals);
    }

    @Test
    void oneFailedAttemptDoesNotStartTheSavedState() throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        stopAgent();
        nextProbeFails.set(true);

        startAgent("second", SavedStateMode.NO_SECRETS);

        var list = client.resource(Service.class).list("", ListOptions.ALL);
        assertFalse(RestoredVersion.matches(list.resourceVersion()));
    }

    @Test
    void attemptThatNeverEndsDoesNotHoldUpTheSavedState() throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        nextProbeHangs.set(true);

        rebootOffline(SavedStateMode.NO_SECRETS);

        assertFalse(nextProbeHangs.get());
        assertEquals(List.of("web"), podNames());
    }

    @Test
    void throttlingIsNoSignOfAQuorum() throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        stopAgent();
        status = 429;

        startAgent("second", SavedStateMode.NO_SECRETS);

        assertEquals(200, client.call(ApiCall.get("/api/v1/services")).status());
    }

    @Test
    void savedRequestCreatesNoLocalVolume(@TempDir Path root) throws Exception {
        requestVolumes("pvc-1=Create");
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        rebootOffline(SavedStateMode.NO_SECRETS);
        var own = informers.informer(Node.class, InformerOptions.fields("metadata.name=n1"));
        eventually().until(own::hasSynced);
        requestVolumes("");
        Path volumes = root.resolve("volumes");

        try (var fake = new FakeNode();
                var _ = LocalVolumeDirectories.open(volumes, Duration.ZERO, root, context(fake))) {
            status = 200;
            eventually()
                    .until(() -> storedAnnotations().containsKey(LocalVolumeProtocol.DIRECTORY));
        }

        assertFalse(Files.exists(volumes));
    }

    private void requestVolumes(String requests) throws InterruptedException {
        Node node = admin.resource(Node.class).require("", "n1");
        node.getMetadata().setAnnotations(Map.of(LocalVolumeProtocol.REQUESTS, requests));
        var _ = admin.resource(Node.class).update(node);
    }

    private Map<String, String> storedAnnotations() {
        return server.stored(Node.class).getFirst().getMetadata().getAnnotations();
    }

    private NodeContext context(FakeNode fake) {
        NodeContext other = fake.context;
        return new NodeContext(
                "n1",
                other.nodeAddresses(),
                client,
                informers,
                other.events(),
                other.eventLoops(),
                other.clock(),
                other.random(),
                other.metrics());
    }

    @Test
    void revokedNodeStartsNothing() throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        status = 401;

        startAgent("second", SavedStateMode.NO_SECRETS);

        assertEquals(401, client.call(ApiCall.get("/api/v1/services")).status());
    }

    @Test
    void secretsAreKeptOnlyWhileTheModeAllowsThem() throws Exception {
        var login = StateKey.ofObject(Secret.class, "shop", "login");
        saveFirstBoot(SavedStateMode.ALL);
        rebootOffline(SavedStateMode.ALL);
        assertEquals(List.of("db", "web"), podNames());
        assertTrue(client.resource(Secret.class).find("shop", "login").isPresent());

        rebootOffline(SavedStateMode.NO_SECRETS);

        assertFalse(isSaved(login));
        // An optional Secret must not count as missing.
        assertThrows(
                ApiUnreachableException.class,
                () -> client.resource(Secret.class).find("shop", "login"));
        startAgent("second", SavedStateMode.NONE);
        assertTrue(new StateFiles(directory).isEmpty());
    }

    @Test
    void localEndpointsFollowTheKubelet() throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        rebootOffline(SavedStateMode.NO_SECRETS);
        eventually().until(this::readyAddresses, List.of("10.0.2.2")::equals);

        running =
                List.of(
                        yaml(
                                Pod.class,
                                """
                                metadata: {uid: "%s"}
                                status:
                                  phase: Running
                                  podIPs: [{ip: 10.0.1.9}]
                                  conditions: [{type: Ready, status: "True"}]
                                """
                                        .formatted(web.getMetadata().getUid())));

        eventually().until(this::readyAddresses, List.of("10.0.1.9", "10.0.2.2")::equals);
    }

    private List<String> readyAddresses() {
        return slices.list().stream()
                .flatMap(slice -> slice.getEndpoints().stream())
                .filter(one -> one.getConditions() == null || one.getConditions().getReady())
                .map(Endpoint::getAddresses)
                .map(List::getFirst)
                .toList();
    }

    @Test
    void changedConfigMapIsSavedAndUnchangedFilesAreNotWritten() throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        Path podFile = directory.resolve(StateKey.ofPod(web).fileName());
        Files.setLastModifiedTime(podFile, FileTime.fromMillis(0));
        var options =
                new WatchOptions(
                        "",
                        "metadata.name=page",
                        "" + server.revision(),
                        false,
                        Duration.ofHours(1));
        try (var watch = client.resource(ConfigMap.class).watch("shop", options)) {
            ConfigMap page = admin.resource(ConfigMap.class).require("shop", "page");
            page.setData(Map.of("a", "changed"));
            var _ = admin.resource(ConfigMap.class).update(page);
            assertTrue(watch.next().isPresent());
        }

        eventually()
                .until(() -> new StateFiles(directory).read(PAGE).toString().contains("changed"));
        Pod later = addPod("zz", "configMapRef: {name: page}");
        eventually().until(() -> isSaved(StateKey.ofPod(later)));
        assertEquals(0, Files.getLastModifiedTime(podFile).toMillis());
    }

    @Test
    void stopDuringASaveKeepsTheFile() throws Exception {
        var files = new StateFiles(directory);
        files.write(PAGE, Stream.of());

        Thread.currentThread().interrupt();
        try {
            assertThrows(
                    IOException.class,
                    () -> files.write(PAGE, Stream.of(StateSaver.stableTree(web))));
        } finally {
            assertTrue(Thread.interrupted());
        }

        assertEquals(Optional.of(List.of()), files.read(PAGE));
    }

    @Test
    void damagedFileIsIgnoredAndTheOthersAreUsed() throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        stopAgent();
        Path file = directory.resolve(StateKey.ofPod(web).fileName());
        byte[] content = Files.readAllBytes(file);
        content[content.length - 6] ^= 1;
        Files.write(file, content);

        rebootOffline(SavedStateMode.NO_SECRETS);

        assertEquals(List.of(), podNames());
        eventually().until(() -> services.list().size() == 1);
    }

    @Test
    void statefulSetPodThatAnEarlierReleaseSavedWaitsForAServer() throws Exception {
        saveFirstBoot(SavedStateMode.NO_SECRETS);
        stopAgent();
        web.getMetadata()
                .setOwnerReferences(
                        List.of(new OwnerReferenceBuilder().withKind("StatefulSet").build()));
        var _ =
                new StateFiles(directory)
                        .write(StateKey.ofPod(web), Stream.of(StateSaver.stableTree(web)));

        rebootOffline(SavedStateMode.NO_SECRETS);

        assertEquals(List.of(), podNames());
    }

    @Test
    void filesOfVersionOneAreReadAndALaterVersionIsIgnored() throws Exception {
        try (var files = Files.newDirectoryStream(Path.of("src/test/resources/saved-state-1"))) {
            for (Path file : files) {
                Files.copy(file, directory.resolve(file.getFileName()));
            }
        }

        rebootOffline(SavedStateMode.NO_SECRETS);

        assertEquals(List.of("of-version-1"), podNames());
        eventually().until(() -> services.list().size() == 1);
    }

    private final class Network implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) throws InterruptedException {
            boolean probe = call.pathAndQuery().equals("/api/v1/nodes/n1");
            if (probe && nextProbeHangs.getAndSet(false)) {
                new CountDownLatch(1).await();
            }
            if (status == 0 || (probe && nextProbeFails.getAndSet(false))) {
                throw ApiUnreachableException.withoutEffect("no route", null);
            }
            if (call.pathAndQuery().equals(StateKey.POOL.id())) {
                return new ApiResponse(404, new TreeMap<>(), new byte[0]);
            }
            return status == 200
                    ? server.call(call)
                    : new ApiResponse(status, new TreeMap<>(), new byte[0]);
        }

        @Override
        public ApiStream stream(ApiCall call) throws InterruptedException {
            if (status != 200) {
                throw ApiUnreachableException.withoutEffect("no route", null);
            }
            return server.stream(call);
        }

        @Override
        public void close() {}
    }
}
