package io.trireme.scheduler.plugins;

import static io.trireme.controllers.volume.TestVolumes.annotated;
import static io.trireme.controllers.volume.TestVolumes.claim;
import static io.trireme.controllers.volume.TestVolumes.local;
import static io.trireme.controllers.volume.TestVolumes.naming;
import static io.trireme.controllers.volume.TestVolumes.reserved;
import static io.trireme.controllers.volume.TestVolumes.storageClass;
import static io.trireme.controllers.volume.TestVolumes.volume;
import static io.trireme.scheduler.plugins.PluginCluster.eventually;
import static io.trireme.scheduler.plugins.PluginCluster.node;
import static io.trireme.scheduler.plugins.PluginCluster.pod;
import static io.trireme.scheduler.plugins.PluginCluster.yaml;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.TopologySelectorTerm;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.trireme.api.pod.PodStates;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.controllers.volume.ReservationPlan;
import io.trireme.controllers.volume.VolumeStates;
import io.trireme.scheduler.framework.PodInfo;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The volume plugins together. Without constraints a pod goes to n1, which is larger than n2. */
class VolumePluginsTest {
    private static final String NONE = "0/2 nodes are available: ";
    private static final String DRIVER = "d.example.org";
    private static final String UNBOUND =
            NONE + "pod has unbound immediate PersistentVolumeClaims. not found";
    private static final String NO_VOLUME =
            NONE + "2 node(s) didn't find available persistent volumes to bind";
    private static final String IN_USE =
            NONE
                    + "2 node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access"
                    + " mode already in-use by another pod";
    private static final StorageClass STATIC = delayed("kubernetes.io/no-provisioner");
    private static final StorageClass DYNAMIC = delayed(DRIVER);

    private final PluginCluster cluster = new PluginCluster();

    @BeforeEach
    void addNodes() {
        cluster.add(node("n1", 64), node("n2", 4));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    static Stream<Arguments> claims() {
        var free = volume("v", "1Gi");
        var claim = claim("c", "1Gi");
        var bound = bound("c", "v");
        var lost =
                new PersistentVolumeClaimBuilder(bound)
                        .editStatus()
                        .withPhase("Lost")
                        .endStatus()
                        .build();
        var other = pod("other", 0, "nodeName: n1, " + uses("d"));
        return Stream.of(
                row("absent claim", NONE + "persistentvolumeclaim \"c\" not found. not found"),
                row("absent class", UNBOUND, claim),
                row("immediate class", UNBOUND, claim, storageClass("manual", DRIVER, "Immediate")),
                row("claim names a volume", UNBOUND, naming(claim, "v"), STATIC),
                row(
                        "lost claim",
                        NONE
                                + "persistentvolumeclaim \"c\" bound to non-existent persistentvolume \"v\". not found",
                        lost),
                row("absent volume", NONE + "persistentvolume \"v\" not found. not found", bound),
                row(
                        "bound elsewhere",
                        NONE + "2 node(s) didn't match PersistentVolume's node affinity",
                        bound,
                        local(free, "n3")),
                row("bound and local", "n2", bound, local(free, "n2")),
                row("bound and everywhere", "n1", bound, free),
                row("no free volume", NO_VOLUME, claim, STATIC),
                row("free volume elsewhere", NO_VOLUME, claim, STATIC, local(free, "n3")),
                row("free local volume", "v for c", claim, STATIC, local(free, "n2")),
                row(
                        "volume reserved by name",
                        "v for c",
                        claim,
                        DYNAMIC,
                        reserved(local(free, "n2"), "c", null)),
                row("provisioning", "c on n1", claim, DYNAMIC),
                row("allowed topology", "c on n2", claim, onlyIn("z-n2")),
                row("no allowed topology", NO_VOLUME, claim, onlyIn("z-n3")),
                row(
                        "capacity",
                        "c on n2",
                        claim,
                        DYNAMIC,
                        tracking(),
                        capacity("n1", "capacity: 1Mi"),
                        capacity("n2", "capacity: 1Gi")),
                row(
                        "maximum volume size",
                        NONE + "2 node(s) did not have enough free storage",
                        claim,
                        DYNAMIC,
                        tracking(),
                        capacity("n1", "capacity: 9Gi\nmaximumVolumeSize: 1Mi")),
                row(
                        "zones",
                        "n2",
                        bound,
                        labelled(free, "topology.kubernetes.io/zone", "z-n2__z-n3")),
                row(
                        "beta zone label",
                        "n2",
                        bound,
                        labelled(free, "failure-domain.beta.kubernetes.io/zone", "z-n2")),
                row(
                        "no zone",
                        NONE + "2 node(s) had no available volume zone",
                        bound,
                        labelled(free, "topology.kubernetes.io/zone", "z-n3")),
                row(
                        "attach limit",
                        "n2",
                        bound,
                        csi("v"),
                        limit("n1", 1),
                        other,
                        bound("d", "w"),
                        csi("w")),
                row(
                        "shared volume counts once",
                        "n1",
                        bound,
                        csi("v"),
                        limit("n1", 1),
                        other,
                        bound("d", "v")),
                row(
                        "attachment without pod",
                        "n2",
                        bound,
                        csi("v"),
                        limit("n1", 1),
                        csi("w"),
                        attachment("w")),
                row(
                        "limit before provisioning",
                        NONE + "2 node(s) exceed max volume count",
                        claim,
                        DYNAMIC,
                        limit("n1", 0),
                        limit("n2", 0)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("claims")
    void claimDecidesTheNode(String what, String expected, List<HasMetadata> objects) {
        objects.forEach(cluster::add);
        cluster.add(pod("p", 1, uses("c")));
        cluster.start();

        eventually(() -> assertEquals(expected, outcome("p") + bindings(), what));
    }

    @Test
    void eachClaimOfAPodGetsItsOwnVolume() {
        cluster.add(STATIC, claim("big", "2Gi"), claim("small", "1Gi"));
        cluster.add(
                local(volume("one", "2Gi"), "n1"),
                local(volume("two", "2Gi"), "n2"),
                local(volume("three", "1Gi"), "n2"));
        cluster.add(pod("p", 1, uses("big", "small", "big")));
        cluster.start();

        eventually(() -> assertEquals("three for small, two for big", bindings()));
    }

    @Test
    void assumedVolumeIsNotGivenToASecondPod() throws InterruptedException {
        cluster.add(STATIC, claim("c", "1Gi"), claim("d", "1Gi"), local(volume("v", "1Gi"), "n2"));
        cluster.add(pod("first", 1, "priority: 1, " + uses("c")), pod("second", 1, uses("d")));
        var gate = new CompletableFuture<Void>();
        cluster.server()
                .intercept(call -> {
                    if (call.pathAndQuery().contains("/persistentvolumes/")) {
                        gate.join();
                    }
                });
        cluster.start();
        try {
            eventually(() -> assertEquals(NO_VOLUME, outcome("second")));
        } finally {
            gate.complete(null);
        }
        eventually(() -> assertEquals("v for c", bindings()));
        assertEquals("", outcome("first"), "waits for its claim");

        completeBinding("c", "v");

        cluster.awaitOutcome("first", "n2");
    }

    @Test
    void volumeThatADeletedPodReleasesLateGoesToAWaitingPod() throws InterruptedException {
        cluster.add(STATIC, claim("c", "1Gi"), claim("d", "1Gi"), local(volume("v", "1Gi"), "n2"));
        cluster.add(pod("first", 1, "priority: 1, " + uses("c")), pod("second", 1, uses("d")));
        var gate = new CompletableFuture<Void>();
        var writes = new AtomicInteger();
        cluster.server()
                .intercept(call -> {
                    if (call.pathAndQuery().contains("/persistentvolumes/")
                            && writes.getAndIncrement() == 0) {
                        gate.join();
                        throw new ApiClientException(ApiStatus.badRequest("not now"));
                    }
                });
        cluster.start();
        try {
            eventually(() -> assertEquals(1, writes.get()));
            eventually(() -> assertEquals(NO_VOLUME, outcome("second")));
            cluster.remove("first");
            cluster.add(pod("later", 1, ""));
            cluster.awaitOutcome("later", "n1");
        } finally {
            gate.complete(null);
        }

        eventually(() -> assertEquals("v for d", bindings()));
    }

    @Test
    void podThatWaitsForItsVolumeIsNominatedAndLosesOnlyItsPlaceToAPreemptor() {
        cluster.add(DYNAMIC, claim("c", "1Gi"), pod("waiting", 5, uses("c")));
        cluster.start();
        eventually(() -> assertEquals("n1", nominatedNode("waiting")));

        cluster.add(pod("urgent", 64, "priority: 9"));

        cluster.awaitOutcome("urgent", "n1");
        cluster.awaitMessage("waiting", "Insufficient cpu");
        eventually(() -> assertEquals("", nominatedNode("waiting")));
        assertFalse(PodStates.terminating(cluster.stored("waiting")));
    }

    private String nominatedNode(String pod) {
        return PodInfo.of(cluster.stored(pod)).nominatedNodeName();
    }

    @Test
    void podMovesOnWhenTheProvisionerGivesUp() throws InterruptedException {
        cluster.add(
                DYNAMIC, ReservationPlan.placed(claim("c", "1Gi"), "n2"), pod("p", 1, uses("c")));
        cluster.start();
        eventually(() ->
                assertTrue(
                        cluster.server().calls().stream()
                                .anyMatch(call ->
                                        call.pathAndQuery()
                                                .contains("/persistentvolumeclaims/c"))));
        assertEquals("c on n2", bindings());

        patchClaim("c", "{\"metadata\": {\"annotations\": null}}");
        eventually(() -> assertEquals("c on n1", bindings()));
        cluster.add(local(volume("v", "1Gi"), "n1"));
        completeBinding("c", "v");

        cluster.awaitOutcome("p", "n1");
    }

    @Test
    void newCapacityWakesThePod() {
        cluster.add(DYNAMIC, tracking(), claim("c", "1Gi"), pod("p", 1, uses("c")));
        cluster.start();
        eventually(() ->
                assertEquals(NONE + "2 node(s) did not have enough free storage", outcome("p")));

        cluster.add(capacity("n2", "capacity: 1Gi"));

        eventually(() -> assertEquals("c on n2", bindings()));
    }

    @Test
    void ephemeralVolumeWaitsForItsOwnClaim() {
        cluster.add(pod("p", 1, "volumes: [{name: scratch, ephemeral: {}}]"));
        cluster.start();
        cluster.awaitOutcome(
                "p",
                NONE
                        + "waiting for ephemeral volume controller to create the persistentvolumeclaim \"p-scratch\". not found");

        cluster.add(claim("p-scratch", "1Gi"));

        cluster.awaitOutcome(
                "p",
                NONE
                        + "PVC shop/p-scratch was not created for pod shop/p (pod is not owner). not found");
    }

    @Test
    void readWriteOncePodClaimServesOnePodAtATime() throws InterruptedException {
        cluster.add(csi("v"), exclusive(), pod("w1", 1, uses("c")));
        cluster.start();
        cluster.awaitOutcome("w1", "n1");
        cluster.add(pod("w2", 1, uses("c")));
        eventually(() -> assertEquals(IN_USE, outcome("w2")));

        cluster.remove("w1");

        cluster.awaitOutcome("w2", "n1");
    }

    @Test
    void higherPriorityPreemptsTheUserOfAReadWriteOncePodClaim() {
        cluster.add(csi("v"), exclusive(), pod("user", 1, "nodeName: n2, " + uses("c")));
        cluster.add(pod("bystander", 1, "nodeName: n2"), pod("p", 1, "priority: 9, " + uses("c")));
        cluster.start();

        eventually(() -> assertTrue(PodStates.terminating(cluster.stored("user"))));
        assertFalse(PodStates.terminating(cluster.stored("bystander")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    gcePersistentDisk: {pdName: d}                     | n2
                    gcePersistentDisk: {pdName: d, readOnly: true}     | n1
                    awsElasticBlockStore: {volumeID: d, readOnly: true} | n2
                    iscsi: {iqn: d}                                    | n2
                    iscsi: {iqn: d, readOnly: true}                    | n1
                    rbd: {monitors: [m], image: d}                     | n2
                    """)
    void diskIsSharedOnANodeOnlyIfReadOnly(String disk, String node) {
        String volumes = "volumes: [{name: v, " + disk + "}]";
        cluster.add(pod("user", 0, "nodeName: n1, " + volumes), pod("p", 1, volumes));
        cluster.start();

        cluster.awaitOutcome("p", node);
    }

    private String outcome(String pod) {
        return cluster.outcome(pod).replaceFirst("\\. no new claims.*", "");
    }

    /** The volumes that are reserved and the nodes that are selected. */
    private String bindings() {
        var volumes =
                cluster.server().stored(PersistentVolume.class).stream()
                        .filter(one ->
                                VolumeStates.claimOf(one).map(ref -> ref.getUid()).isPresent())
                        .map(one ->
                                one.getMetadata().getName()
                                        + " for "
                                        + one.getSpec().getClaimRef().getName());
        var claims =
                cluster.server().stored(PersistentVolumeClaim.class).stream()
                        .flatMap(one ->
                                VolumeStates.annotation(one, VolumeStates.SELECTED_NODE)
                                        .map(node -> one.getMetadata().getName() + " on " + node)
                                        .stream());
        return Stream.concat(volumes, claims).collect(Collectors.joining(", "));
    }

    private void completeBinding(String claim, String volume) throws InterruptedException {
        patchClaim(
                claim,
                "{\"metadata\": {\"annotations\": {\"%s\": \"yes\"}}, \"spec\": {\"volumeName\": \"%s\"}}"
                        .formatted(VolumeStates.BIND_COMPLETED, volume));
    }

    private void patchClaim(String claim, String patch) throws InterruptedException {
        cluster.client()
                .resource(PersistentVolumeClaim.class)
                .patch(new ObjectKey("shop", claim), PatchType.MERGE, patch.getBytes(UTF_8));
    }

    private static Arguments row(String what, String expected, HasMetadata... objects) {
        return Arguments.of(what, expected, List.of(objects));
    }

    private static String uses(String... claims) {
        return Stream.of(claims)
                .map(claim ->
                        "{name: %1$s, persistentVolumeClaim: {claimName: %1$s}}".formatted(claim))
                .collect(Collectors.joining(", ", "volumes: [", "]"));
    }

    private static StorageClass delayed(String provisioner) {
        return storageClass("manual", provisioner, "WaitForFirstConsumer");
    }

    private static StorageClass onlyIn(String zone) {
        String term =
                "matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [%s]}]"
                        .formatted(zone);
        return new StorageClassBuilder(DYNAMIC)
                .withAllowedTopologies(yaml(TopologySelectorTerm.class, term))
                .build();
    }

    private static PersistentVolumeClaim bound(String name, String volume) {
        return annotated(naming(claim(name, "1Gi"), volume), VolumeStates.BIND_COMPLETED);
    }

    private static PersistentVolumeClaim exclusive() {
        return new PersistentVolumeClaimBuilder(bound("c", "v"))
                .editSpec()
                .withAccessModes("ReadWriteOncePod")
                .endSpec()
                .build();
    }

    private static PersistentVolume labelled(PersistentVolume volume, String key, String value) {
        return new PersistentVolumeBuilder(volume)
                .editMetadata()
                .addToLabels(key, value)
                .endMetadata()
                .build();
    }

    private static PersistentVolume csi(String name) {
        return yaml(
                PersistentVolume.class,
                "{metadata: {name: %1$s}, spec: {csi: {driver: %2$s, volumeHandle: %1$s}}}"
                        .formatted(name, DRIVER));
    }

    private static CSIDriver tracking() {
        return yaml(
                CSIDriver.class,
                "{metadata: {name: %s}, spec: {storageCapacity: true}}".formatted(DRIVER));
    }

    private static CSIStorageCapacity capacity(String node, String fields) {
        return yaml(
                CSIStorageCapacity.class,
                """
                metadata: {name: %1$s, namespace: kube-system}
                storageClassName: manual
                nodeTopology: {matchLabels: {kubernetes.io/hostname: %1$s}}
                %2$s
                """
                        .formatted(node, fields));
    }

    private static CSINode limit(String node, int count) {
        return yaml(
                CSINode.class,
                "{metadata: {name: %s}, spec: {drivers: [{name: %s, allocatable: {count: %d}}]}}"
                        .formatted(node, DRIVER, count));
    }

    private static VolumeAttachment attachment(String volume) {
        return yaml(
                VolumeAttachment.class,
                "{metadata: {name: a}, spec: {nodeName: n1, source: {persistentVolumeName: %s}}}"
                        .formatted(volume));
    }
}
