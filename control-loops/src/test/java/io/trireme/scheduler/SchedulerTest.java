package io.trireme.scheduler;

import static io.trireme.controllers.volume.TestVolumes.claim;
import static io.trireme.controllers.volume.TestVolumes.storageClass;
import static io.trireme.controllers.volume.TestVolumes.volume;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.election.ElectionConfig;
import io.trireme.election.Rivals;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class SchedulerTest {
    private static final Pattern NODE = Pattern.compile("\"(node-[0-9])\"");

    private final FakeApiServer server = new FakeApiServer(InstantSource.system());

    @AfterEach
    void closeServer() {
        server.close();
    }

    @Test
    void bindingWithUnknownOutcomeKeepsItsRoom() {
        server.add(node("node-1"));
        server.add(node("node-2"));
        server.add(pod("doubtful"));
        server.intercept(call -> {
            if (binds(call, "doubtful")) {
                throw new ApiClientException(
                        new ApiStatus(504, "Timeout", "may be applied or not", Optional.empty()));
            }
        });
        try (var _ = openScheduler()) {
            await().until(() -> !targets("doubtful").isEmpty());
            server.add(pod("second"));
            server.add(pod("third"));
            await().until(() -> bound() == 1);
            await().atMost(Duration.ofSeconds(20)).until(() -> bindings("doubtful") >= 3);

            // One node is for the pod that may be there, so one other pod finds no room.
            assertEquals(1, targets("doubtful").size(), "tried on one node only");
            assertEquals(1, bound());
            assertEquals(1, refused());
        }
    }

    @Test
    void newLeaderWaitsUntilItsInformerShowsEarlierBindings() throws InterruptedException {
        server.add(node("node-1"));
        server.add(pod("waiting"));
        var lagging = new LaggingWatch(server, "pods");
        var client = new ApiClient(lagging);
        var random = new Random(1);
        try (var informers = new SharedInformers(client, random, new MetricRegistry())) {
            informers.informer(Pod.class);
            informers.start();
            assertTrue(informers.awaitSynced(Duration.ofMinutes(1)));
            lagging.gate.acquire();
            server.add(
                    new PodBuilder(pod("earlier"))
                            .editSpec()
                            .withNodeName("node-1")
                            .endSpec()
                            .build());

            try (var _ =
                    Scheduler.open(
                            config(),
                            client,
                            informers,
                            InstantSource.system(),
                            random,
                            new MetricRegistry())) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() ->
                                server.calls().stream()
                                        .anyMatch(call ->
                                                call.pathAndQuery().contains("/pods?limit=2000")));
                lagging.gate.release();

                await().atMost(Duration.ofMinutes(1)).until(() -> refused() == 1);
                assertEquals(0, bindings("waiting"));
            }
        }
    }

    @Test
    void replicasOfAServiceAreSpreadByDefault() {
        for (String name : List.of("node-1", "node-2")) {
            server.add(
                    new NodeBuilder(node(name))
                            .editMetadata()
                            .addToLabels("kubernetes.io/hostname", name)
                            .endMetadata()
                            .editStatus()
                            .addToAllocatable("pods", new Quantity("9"))
                            .addToAllocatable(
                                    "cpu", new Quantity(name.equals("node-1") ? "64" : "1"))
                            .endStatus()
                            .build());
        }
        server.add(
                new ServiceBuilder()
                        .withNewMetadata()
                        .withNamespace("default")
                        .withName("web")
                        .endMetadata()
                        .withNewSpec()
                        .addToSelector("app", "web")
                        .endSpec()
                        .build());
        for (String name : List.of("web-1", "web-2")) {
            server.add(
                    new PodBuilder(pod(name))
                            .editMetadata()
                            .addToLabels("app", "web")
                            .endMetadata()
                            .build());
        }
        try (var _ = openScheduler()) {
            await().atMost(Duration.ofMinutes(1)).until(() -> bound() == 2);

            assertNotEquals(targets("web-1"), targets("web-2"));
        }
    }

    /** The Event of the last leader may be lost with it, while the pod's condition is there. */
    @Test
    void newLeaderTellsAgainWhyAPodHasNoNode() {
        server.add(pod("lonely"));
        try (var _ = openScheduler()) {
            await().until(() -> events("FailedScheduling") == 1);
        }

        try (var _ = openScheduler()) {
            await().until(() -> events("FailedScheduling") == 2);
            // Both began to lead, and the first has ended.
            await().until(() -> events("LeaderElection") == 3);
        }
    }

    @Test
    void everyWriteOfALeaderCarriesItsFence() {
        server.add(node("node-1"));
        server.add(node("node-2"));
        server.add(node("node-3"));
        server.add(storageClass("manual", "example.com/prov", "WaitForFirstConsumer"));
        server.add(volume("small", "1Gi"));
        server.add(claim("fits", "1Gi"));
        server.add(claim("to-be-made", "9Gi"));
        server.add(pod("placed"));
        server.add(podWith("fits"));
        server.add(podWith("to-be-made"));
        server.add(podWith("missing"));
        try (var _ = openScheduler()) {
            var everyKind =
                    List.of(
                            "/binding",
                            "/status",
                            "/events",
                            "/persistentvolumes/small",
                            "/persistentvolumeclaims/to-be-made");
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() ->
                            assertEquals(
                                    everyKind,
                                    everyKind.stream().filter(this::wasWritten).toList()));

            assertEquals(
                    List.of(),
                    writes().filter(call -> !call.headers().containsKey("trireme-fence"))
                            .map(ApiCall::pathAndQuery)
                            .toList());
        }
    }

    /** Without those of the election; who leads is told of terms that are over, too. */
    private Stream<ApiCall> writes() {
        return server.calls().stream()
                .filter(call -> !call.readOnly())
                .filter(call -> !call.pathAndQuery().contains("/leases"))
                .filter(call -> !call.pathAndQuery().contains("/kube-system/events"));
    }

    private boolean wasWritten(String pathPart) {
        return writes().anyMatch(call -> call.pathAndQuery().contains(pathPart));
    }

    private static Pod podWith(String claim) {
        return new PodBuilder(pod(claim))
                .editMetadata()
                .withNamespace("shop")
                .endMetadata()
                .editSpec()
                .addNewVolume()
                .withName("v")
                .withNewPersistentVolumeClaim(claim, false)
                .endVolume()
                .endSpec()
                .build();
    }

    private long events(String reason) {
        return server.stored(Event.class).stream()
                .filter(event -> event.getReason().equals(reason))
                .count();
    }

    private static SchedulerConfig config() {
        return SchedulerConfig.of(
                new ElectionConfig(
                        "kube-system",
                        SchedulerConfig.LEASE,
                        "s1",
                        Duration.ofSeconds(15),
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(2),
                        Rivals.UNKNOWN));
    }

    private Scheduler openScheduler() {
        return Scheduler.open(
                config(),
                new ApiClient(server),
                InstantSource.system(),
                new Random(1),
                new MetricRegistry());
    }

    private static boolean binds(ApiCall call, String pod) {
        return call.pathAndQuery().endsWith("/pods/" + pod + "/binding");
    }

    private long bindings(String pod) {
        return server.calls().stream().filter(call -> binds(call, pod)).count();
    }

    private Set<String> targets(String pod) {
        return server.calls().stream()
                .filter(call -> binds(call, pod))
                .flatMap(call -> NODE.matcher(new String(call.body(), UTF_8)).results())
                .map(found -> found.group(1))
                .collect(Collectors.toSet());
    }

    private long bound() {
        return server.stored(Pod.class).stream()
                .filter(pod -> pod.getSpec().getNodeName() != null)
                .count();
    }

    private long refused() {
        return server.stored(Pod.class).stream()
                .filter(pod -> pod.getStatus() != null)
                .flatMap(pod -> pod.getStatus().getConditions().stream())
                .filter(one -> "Unschedulable".equals(one.getReason()))
                .count();
    }

    private static Node node(String name) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .withNewStatus()
                .withAllocatable(
                        Map.of(
                                "pods", new Quantity("1"),
                                "cpu", new Quantity("4"),
                                "memory", new Quantity("4Gi")))
                .endStatus()
                .build();
    }

    private static Pod pod(String name) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("c")
                .withImage("img:1")
                .endContainer()
                .endSpec()
                .build();
    }
}
