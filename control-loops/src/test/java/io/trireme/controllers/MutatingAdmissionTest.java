package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.client.ApiCall;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.core.JsonPointer;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Admission that changes what controllers write must not cause writes without end. */
class MutatingAdmissionTest {
    private static final String IMAGE = "/spec/template/spec/containers/0/image";

    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @BeforeEach
    void openCluster() {
        cluster.startKubelet();
        cluster.server.add(TestObjects.namespace("shop"));
        cluster.server.add(TestObjects.node(FakeCluster.NODE));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private ControllerManager openManager() {
        return cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
    }

    @ParameterizedTest
    @ValueSource(strings = {IMAGE, "/metadata/labels/app"})
    void deploymentStopsAtOneReplicaSetAndResumesWithoutThePolicy(String field)
            throws InterruptedException {
        mutate(call -> isCreation(call, "replicasets"), field, () -> "changed");
        cluster.server.add(TestObjects.deployment("web", 2, "img:1"));

        try (var _ = openManager()) {
            eventually(() -> assertBlocked("An admission webhook or policy changes"));
            cluster.awaitNoWrites();
            assertEquals(1, cluster.server.stored(ReplicaSet.class).size());

            cluster.mutators.clear();
            shop.patch(Deployment.class, "web", "{\"metadata\":{\"labels\":{\"wake\":\"up\"}}}");
            eventually(() -> shop.assertComplete("web", 2));
        }
    }

    @Test
    void deploymentStopsAtThreeReplicaSetsWhenADryRunShowsNoChange() {
        mutate(
                call -> isCreation(call, "replicasets") && !call.pathAndQuery().contains("dryRun"),
                IMAGE,
                () -> "changed");
        cluster.server.add(TestObjects.deployment("web", 2, "img:1"));

        try (var _ = openManager()) {
            eventually(() -> assertBlocked("3 replica sets for this pod template"));
            cluster.awaitNoWrites();
            assertEquals(3, cluster.server.stored(ReplicaSet.class).size());
        }
    }

    private void assertBlocked(String message) {
        DeploymentCondition progress =
                cluster
                        .find(Deployment.class, "web")
                        .orElseThrow()
                        .getStatus()
                        .getConditions()
                        .stream()
                        .filter(one -> one.getType().equals("Progressing"))
                        .findFirst()
                        .orElseThrow();
        assertEquals("False ReplicaSetModified", progress.getStatus() + " " + progress.getReason());
        assertTrue(progress.getMessage().startsWith(message), progress.getMessage());
    }

    @ParameterizedTest(name = "{0} {1} {2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
Deployment  | pods                | /metadata/labels/app
StatefulSet | pods                | /metadata/labels/controller-revision-hash
DaemonSet   | pods                | /spec/nodeName
Job         | pods                | /metadata/labels/job
StatefulSet | controllerrevisions | /data/spec/template/spec/containers/0/image
DaemonSet   | controllerrevisions | /metadata/labels/app
CronJob     | jobs                | /metadata/ownerReferences/0/uid
Service     | endpointslices      | /metadata/labels/endpointslice.kubernetes.io~1managed-by
Service     | endpointslices      | /addressType
""")
    void unrecognizedDependentIsDeletedAndNotCreatedAgainAtOnce(
            String kind, String resource, String field) {
        mutate(call -> isCreation(call, resource), field, () -> "changed");
        cluster.server.add(owner(kind));
        String reason = kind.equals("Service") ? "FailedToUpdateEndpointSlices" : "FailedCreate";

        try (var _ = openManager()) {
            eventually(() ->
                    assertTrue(
                            shop.messages(reason)
                                    .getFirst()
                                    .contains("an admission webhook or policy changed")));
            cluster.awaitNoWrites();

            List<ApiCall> calls = cluster.server.calls();
            // A second attempt comes after 10 s, which a busy machine may reach.
            assertTrue(calls.stream().filter(call -> isCreation(call, resource)).count() <= 2);
            assertTrue(
                    calls.stream()
                            .anyMatch(call ->
                                    call.method().equals("DELETE")
                                            && call.pathAndQuery().contains("/" + resource + "/")));
        }
    }

    private static HasMetadata owner(String kind) {
        return switch (kind) {
            case "Deployment" -> TestObjects.deployment("web", 3, "img:1");
            case "StatefulSet" -> StatefulSetControllerTest.statefulSet("db", 3, "img:1");
            case "DaemonSet" -> DaemonSetControllerTest.agent();
            case "Job" -> TestObjects.job("batch", 3, 3, 0);
            case "CronJob" -> TestObjects.dueCronJob("yearly");
            case "Service" -> TestObjects.service("web", "ClusterIP", "web");
            default -> throw new IllegalArgumentException(kind);
        };
    }

    @Test
    void endpointsFollowTheirPodsThoughEachWriteGetsANewLabel() throws InterruptedException {
        var stamp = new AtomicInteger();
        mutate(
                call -> call.pathAndQuery().contains("/endpoints"),
                "/metadata/labels/stamp",
                () -> "v" + stamp.incrementAndGet());
        cluster.server.add(TestObjects.service("web", "ClusterIP", "web"));
        cluster.server.add(TestObjects.deployment("web", 1, "img:1"));

        try (var _ = openManager()) {
            awaitAddresses(1);
            cluster.awaitNoWrites();
            shop.patch(Deployment.class, "web", "{\"spec\":{\"replicas\":2}}");
            awaitAddresses(2);
        }
    }

    private void awaitAddresses(int count) {
        eventually(() -> {
            assertEquals(
                    count,
                    cluster.server.stored(EndpointSlice.class).getFirst().getEndpoints().size());
            assertEquals(
                    count,
                    cluster.server
                            .stored(Endpoints.class)
                            .getFirst()
                            .getSubsets()
                            .getFirst()
                            .getAddresses()
                            .size());
        });
    }

    private static boolean isCreation(ApiCall call, String resource) {
        return call.method().equals("POST")
                && call.pathAndQuery().matches(".*/" + resource + "(\\?.*)?");
    }

    private void mutate(Predicate<ApiCall> calls, String field, Supplier<String> value) {
        JsonPointer pointer = JsonPointer.compile(field);
        cluster.mutators.add((call, body) -> {
            if (calls.test(call)) {
                ((ObjectNode) body.at(pointer.head()))
                        .put(pointer.last().getMatchingProperty(), value.get());
            }
        });
    }
}
