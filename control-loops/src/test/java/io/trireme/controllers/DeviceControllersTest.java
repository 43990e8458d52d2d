package io.trireme.controllers;

import static io.trireme.api.kinds.Fields.text;
import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.device.TestDevices.ONE_GPU;
import static io.trireme.controllers.device.TestDevices.claim;
import static io.trireme.controllers.device.TestDevices.gpuClass;
import static io.trireme.controllers.device.TestDevices.object;
import static io.trireme.controllers.device.TestDevices.slice;
import static io.trireme.controllers.device.TestDevices.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.controllers.device.ResourceClaimTemplate;
import io.trireme.controllers.device.ResourceSlice;
import io.trireme.election.ElectionConfig;
import io.trireme.scheduler.LaggingWatch;
import io.trireme.scheduler.Scheduler;
import io.trireme.scheduler.SchedulerConfig;
import io.trireme.scheduler.framework.SchedulerPolicy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/** The controllers of devices, with the scheduler, on one node with two devices. */
class DeviceControllersTest {
    private static final String FROM_TEMPLATE =
            "resourceClaims: [{name: a, resourceClaimTemplateName: t}]";
    private static final String SHARED = "resourceClaims: [{name: a, resourceClaimName: c}]";

    private final FakeCluster cluster = new FakeCluster();
    private final ResourceClient<Pod> pods = cluster.client.resource(Pod.class);
    private final ResourceClient<ResourceClaim> claims =
            cluster.client.resource(ResourceClaim.class);
    private LaggingWatch managersPodWatch;
    private ControllerManager manager;
    private Scheduler scheduler;

    @BeforeEach
    void open() {
        cluster.server.add(
                ObjectCodec.fromTree(
                        tree(
                                "{metadata: {name: n1}, spec: {}, status: {allocatable: {pods: '99'}}}"),
                        Node.class));
        cluster.server.add(gpuClass(""));
        cluster.server.add(slice("n1", "{name: a}, {name: b}"));
        var client =
                cluster.client.through(next -> managersPodWatch = new LaggingWatch(next, "pods"));
        var others = new TreeSet<>(ControllerManagerConfig.controllerNames());
        others.removeAll(Set.of("resourceclaim-controller", "device-taint-eviction-controller"));
        manager =
                ControllerManager.open(
                        ControllerManagerConfig.of("a", "PEM").withDisabled(others),
                        client,
                        InstantSource.system(),
                        new Random(1),
                        new MetricRegistry());
        scheduler = openScheduler("first");
    }

    @AfterEach
    void close() {
        managersPodWatch.gate.release();
        scheduler.close();
        manager.close();
        cluster.close();
    }

    @Test
    void claimIsGeneratedOnceTheTemplateExistsAndDeletedWhenThePodIsDone()
            throws InterruptedException {
        String name = "p".repeat(53) + ".long";
        Pod pod = addPod(name, FROM_TEMPLATE);
        eventually(() ->
                assertTrue(
                        cluster.server.stored(Event.class).stream()
                                .anyMatch(event ->
                                        event.getMessage().contains("template \"t\" not found"))));

        addTemplate();

        awaitBound(name);
        ResourceClaim claim = storedClaims().getFirst();
        assertTrue(claim.name().matches("p{53}-[0-9a-f]{8}"), claim.name());
        assertEquals(Map.of("team", "ml"), claim.getMetadata().getLabels());
        assertNull(claim.getMetadata().getOwnerReferences().getFirst().getBlockOwnerDeletion());
        assertEquals(
                Map.of("resource.kubernetes.io/pod-claim-name", "a"),
                claim.getMetadata().getAnnotations());
        finish(pod);
        eventually(() -> assertEquals(List.of(), storedClaims()));
    }

    @Test
    void podWhoseStatusNeedsNoClaimIsBound() throws InterruptedException {
        Pod pod = addPod("p", FROM_TEMPLATE);
        addPod("later", "");
        awaitBound("later");

        pods.updateStatus(
                pod.edit()
                        .editOrNewStatus()
                        .addNewResourceClaimStatus("a", null)
                        .endStatus()
                        .build());

        awaitBound("p");
    }

    @Test
    void deletedClaimStaysAllocatedUntilItsLastPodIsGone() throws InterruptedException {
        ResourceClaim claim = cluster.server.add(claim("c", ONE_GPU));
        Pod scheduled = addPod("p", SHARED);
        Pod placed = addPod("q", SHARED + ", nodeName: n1");
        awaitConsumers(2);
        claims.delete(claim);

        finish(scheduled);
        awaitConsumers(1);
        assertTrue(storedClaims().getFirst().allocated());

        pods.delete(placed, DeleteOptions.DEFAULT.withGracePeriodSeconds(0));
        eventually(() -> assertEquals(List.of(), storedClaims()));
    }

    @Test
    void podThatTheCacheLacksKeepsItsDevice() throws InterruptedException {
        eventually(() -> assertTrue(manager.leadership().leading()));
        managersPodWatch.gate.acquire();
        cluster.server.add(claim("c", ONE_GPU));
        Pod pod = addPod("p", SHARED);

        eventually(() ->
                assertTrue(
                        cluster.server.calls().stream()
                                .anyMatch(call -> call.pathAndQuery().endsWith("/pods/p"))));
        cluster.awaitNoWrites();

        assertTrue(storedClaims().getFirst().reservedFor(pod));
    }

    @Test
    void noExecuteTaintEvictsWhenItsTolerationEnds() throws InterruptedException {
        for (int seconds : List.of(1, 3600)) {
            cluster.server.add(
                    claim(
                            "c" + seconds,
                            "requests: [{name: r, exactly: {deviceClassName: gpu, tolerations: [{operator: Exists, tolerationSeconds: 7200}, {operator: Exists, tolerationSeconds: "
                                    + seconds
                                    + "}]}}]"));
            addPod(
                    "p" + seconds,
                    "resourceClaims: [{name: a, resourceClaimName: c" + seconds + "}]");
            awaitBound("p" + seconds);
        }

        String taints =
                "taints: [{key: hot, effect: NoExecute, timeAdded: '"
                        + Timestamps.format(Instant.now())
                        + "'}]";
        cluster.client
                .resource(ResourceSlice.class)
                .patch(
                        ObjectKey.clusterScoped("n1"),
                        PatchType.MERGE,
                        tree(
                                "spec: {devices: [{name: a, %s}, {name: b, %1$s}]}"
                                        .formatted(taints)));

        eventually(() -> assertTrue(PodStates.terminating(pods.require("shop", "p1"))));
        assertEquals(
                "DeletionByDeviceTaintManager",
                PodStates.condition(pods.require("shop", "p1"), "DisruptionTarget")
                        .orElseThrow()
                        .getReason());
        assertFalse(PodStates.terminating(pods.require("shop", "p3600")));
    }

    @Test
    void podsTakeTurnsThroughLostWritesAndNewLeaders() throws InterruptedException {
        long start = cluster.server.revision();
        loseClaimWrites();
        addTemplate();
        int count = 20;
        IntStream.range(0, count).forEach(i -> addPod("p" + i, FROM_TEMPLATE));

        for (int i = 1; i <= count; i++) {
            eventually(() -> assertFalse(running().isEmpty()));
            for (Pod pod : running()) {
                assertTrue(claims.require(PodResourceClaims.all(pod).getFirst()).reservedFor(pod));
            }
            finish(running().getFirst());
            if (i % 6 == 0) {
                scheduler.close();
                scheduler = openScheduler("s" + i);
            }
        }

        assertNoDeviceHadTwoClaims(start);
    }

    /** A third of the writes time out. Each of them arrives just before some later write. */
    private void loseClaimWrites() {
        var random = new Random(1);
        var late = new ConcurrentLinkedQueue<ApiCall>();
        cluster.server.intercept(call -> {
            if (call.readOnly()
                    || !call.pathAndQuery().contains("/resourceclaims")
                    || call.headers().containsKey("late")) {
                return;
            }
            boolean lost = random.nextInt(3) == 0;
            if (lost) {
                late.add(call.withHeader("late", "true"));
            }
            if (random.nextBoolean()) {
                Optional.ofNullable(late.poll()).ifPresent(this::deliver);
            }
            if (lost) {
                throw ApiUnreachableException.outcomeUnknown("timeout", new IOException());
            }
        });
    }

    private void deliver(ApiCall call) {
        try {
            cluster.server.call(call);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Replays every version of every claim. */
    private void assertNoDeviceHadTwoClaims(long since) throws InterruptedException {
        cluster.server.add(claim("end", ""));
        var held = new HashMap<String, String>();
        try (var history =
                cluster.server.stream(
                        ApiCall.get(
                                "/apis/resource.k8s.io/v1/resourceclaims?watch=true&resourceVersion="
                                        + since))) {
            while (!held.containsKey("end")) {
                JsonNode claim =
                        JsonMapper.shared()
                                .readTree(history.nextLine().orElseThrow())
                                .path("object");
                String device =
                        claim.at("/status/allocation/devices/results/0/device").asString("");
                held.put(text(claim, "metadata", "name"), device);
                assertTrue(
                        device.isEmpty() || Collections.frequency(held.values(), device) == 1,
                        held::toString);
            }
        }
        assertEquals(cluster.server.stored(Pod.class).size() + 1, held.size(), "one claim per pod");
    }

    private Scheduler openScheduler(String identity) {
        var config =
                SchedulerConfig.of(
                        ElectionConfig.of("kube-system", SchedulerConfig.LEASE, identity));
        var policy =
                new SchedulerPolicy(
                        config.policy().profiles(),
                        List.of(),
                        Duration.ofMillis(20),
                        Duration.ofMillis(20));
        return Scheduler.open(
                config.withPolicy(policy),
                cluster.client,
                InstantSource.system(),
                new Random(1),
                new MetricRegistry());
    }

    private Pod addPod(String name, String spec) {
        return cluster.server.add(
                object(Pod.class, name, "containers: [{name: c, image: i}], " + spec));
    }

    private void addTemplate() {
        cluster.server.add(
                object(
                        ResourceClaimTemplate.class,
                        "t",
                        "metadata: {labels: {team: ml}}, spec: {devices: {" + ONE_GPU + "}}"));
    }

    private void finish(Pod pod) throws InterruptedException {
        pods.patchStatus(ObjectKey.of(pod), PatchType.MERGE, tree("status: {phase: Succeeded}"));
    }

    private List<Pod> running() {
        return cluster.server.stored(Pod.class).stream()
                .filter(pod -> PodStates.active(pod) && !PodStates.node(pod).isEmpty())
                .toList();
    }

    private List<ResourceClaim> storedClaims() {
        return cluster.server.stored(ResourceClaim.class);
    }

    private void awaitBound(String name) {
        eventually(() -> assertEquals("n1", PodStates.node(pods.require("shop", name))));
    }

    private void awaitConsumers(int count) {
        eventually(() -> assertEquals(count, storedClaims().getFirst().consumers().size()));
    }
}
