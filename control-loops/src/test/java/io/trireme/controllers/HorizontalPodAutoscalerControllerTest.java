package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.deployment;
import static io.trireme.controllers.TestObjects.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.trireme.client.ResourceType;
import io.trireme.client.events.ApiEventRecorder;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.horizontalpodautoscaler.AutoscalerConfig;
import io.trireme.controllers.horizontalpodautoscaler.HorizontalPodAutoscalerLoop;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

class HorizontalPodAutoscalerControllerTest {
    private static final ResourceType<GenericKubernetesResource> POD_METRICS =
            new ResourceType<>(
                    GenericKubernetesResource.class, "metrics.k8s.io", "v1beta1", "pods", true);
    private static final ControllerManagerConfig CONFIG =
            ControllerManagerConfig.of("a", "PEM")
                    .withAutoscaler(AutoscalerConfig.DEFAULT.withSyncPeriod(Duration.ofMillis(50)));

    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @BeforeEach
    void openCluster() {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void deploymentGrowsWithWhatItsPodsUse() {
        cluster.server.add(deployment("web", 1, "img:1"));
        try (var _ = cluster.openManager(CONFIG)) {
            eventually(() -> shop.assertComplete("web", 1));
            cluster.server.add(POD_METRICS, usage(shop.pods().getFirst(), "300Mi"));
            cluster.server.add(autoscaler("web"));

            // Three times the target; pods without metrics then change nothing.
            eventually(() -> shop.assertComplete("web", 3));
            eventually(() ->
                    assertEquals(
                            List.of("New size: 3; reason: memory resource above target"),
                            shop.messages("SuccessfulRescale")));
            eventually(() ->
                    assertEquals(
                            "AbleToScale=ReadyForNewScale ScalingActive=ValidMetricFound"
                                    + " ScalingLimited=DesiredWithinRange",
                            conditions("web")));
            assertEquals(
                    3, cluster.find(Deployment.class, "web").orElseThrow().getSpec().getReplicas());
        }
    }

    @Test
    void autoscalerWithoutMetricsSaysSoAndWritesItOnce() {
        cluster.server.add(deployment("web", 1, "img:1"));
        try (var _ = cluster.openManager(CONFIG)) {
            // Until then the number of replicas changes, which is worth a write.
            eventually(() -> shop.assertComplete("web", 1));
            cluster.server.add(autoscaler("web"));
            cluster.server.add(autoscaler("nobody"));
            eventually(() ->
                    assertEquals(
                            "AbleToScale=SucceededGetScale"
                                    + " ScalingActive=FailedGetResourceMetric",
                            conditions("web")));
            eventually(() -> assertEquals("AbleToScale=FailedGetScale", conditions("nobody")));
            eventually(() ->
                    assertTrue(
                            shop.messages("FailedComputeMetricsReplicas").stream()
                                    .anyMatch(one -> one.startsWith("invalid metrics (1"))));
            // It goes on looking, once in a period, and has nothing new to write.
            long looks = scaleReads("web");
            eventually(() -> assertTrue(scaleReads("web") > looks + 3));
            assertEquals(1, statusWrites("web"));
            assertEquals(1, statusWrites("nobody"));
        }
    }

    @Test
    void scaleThatCannotBeWrittenIsToldAndTriedAgain() {
        cluster.server.add(deployment("web", 1, "img:1"));
        shop.refuse("PUT", "/deployments/web/scale");
        try (var _ = cluster.openManager(CONFIG)) {
            eventually(() -> shop.assertComplete("web", 1));
            cluster.server.add(POD_METRICS, usage(shop.pods().getFirst(), "300Mi"));
            cluster.server.add(autoscaler("web"));

            shop.awaitWarning(
                    "FailedRescale",
                    "HorizontalPodAutoscaler/web",
                    "New size: 3; reason: memory resource above target; error: not today");
            eventually(
                    () -> assertTrue(conditions("web").contains("AbleToScale=FailedUpdateScale")));
            assertEquals(List.of(), shop.messages("SuccessfulRescale"));

            cluster.server.clearInterceptors();

            eventually(() -> shop.assertComplete("web", 3));
        }
    }

    /** Else one that led long ago would take others' high proposals for none. */
    @Test
    void leaderOfASecondTermWaitsAWholeWindowBeforeItShrinksAnything() throws InterruptedException {
        cluster.server.add(deployment("web", 3, "img:1"));
        cluster.server.add(autoscaler("web"));
        for (String name : List.of("a", "b", "c")) {
            cluster.server.add(POD_METRICS, usage(cluster.server.add(pod(name)), "100Mi"));
        }
        var now = new AtomicReference<>(Instant.now());
        var registry = new MetricRegistry();
        try (var informers = new SharedInformers(cluster.client, new Random(1), registry);
                var metadata =
                        new MetadataCaches(cluster.client, informers, new Random(1), registry);
                var events =
                        ApiEventRecorder.open(cluster.client, "test", "", now::get, registry)) {
            var term = new LeaderTerm(cluster.client, events, now::get, now::get);
            ControlLoop loop =
                    HorizontalPodAutoscalerLoop.of(
                            informers.informer(Pod.class),
                            new RequiredInformers(informers),
                            metadata,
                            CONFIG.rules().autoscaler(),
                            1,
                            registry);
            informers.start();
            metadata.start();
            try (var _ = loop.start(term)) {
                eventually(() -> assertTrue(conditions("web").contains("ReadyForNewScale")));
            }
            now.updateAndGet(before -> before.plus(Duration.ofMinutes(6)));
            var metrics = cluster.client.resource(POD_METRICS);
            for (Pod pod : shop.pods()) {
                GenericKubernetesResource _ = metrics.update(usage(pod, "10Mi"));
            }

            try (var _ = loop.start(term)) {
                eventually(() -> assertTrue(conditions("web").contains("ScaleDownStabilized")));
            }
            loop.close();
        }
    }

    private static Pod pod(String name) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("shop")
                .addToLabels("app", "web")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build();
    }

    private long scaleReads(String name) {
        return cluster.server.calls().stream()
                .filter(call -> call.pathAndQuery().endsWith("/deployments/" + name + "/scale"))
                .count();
    }

    private long statusWrites(String name) {
        return cluster.server.calls().stream()
                .filter(call -> call.method().equals("PUT"))
                .filter(call ->
                        call.pathAndQuery()
                                .endsWith("/horizontalpodautoscalers/" + name + "/status"))
                .count();
    }

    private String conditions(String name) {
        return cluster
                .find(HorizontalPodAutoscaler.class, name)
                .orElseThrow()
                .getStatus()
                .getConditions()
                .stream()
                .map(one -> one.getType() + "=" + one.getReason())
                .collect(Collectors.joining(" "));
    }

    /** As metrics-server tells it. */
    private static GenericKubernetesResource usage(Pod pod, String memory) {
        var metrics = new GenericKubernetesResource();
        metrics.setApiVersion("metrics.k8s.io/v1beta1");
        metrics.setKind("PodMetrics");
        metrics.setMetadata(
                new ObjectMetaBuilder()
                        .withName(pod.getMetadata().getName())
                        .withNamespace("shop")
                        .withLabels(pod.getMetadata().getLabels())
                        .build());
        metrics.setAdditionalProperty("timestamp", Instant.now().toString());
        metrics.setAdditionalProperty("window", "30s");
        metrics.setAdditionalProperty(
                "containers", List.of(Map.of("name", "c", "usage", Map.of("memory", memory))));
        return metrics;
    }

    private static HorizontalPodAutoscaler autoscaler(String target) {
        return new HorizontalPodAutoscalerBuilder()
                .withNewMetadata()
                .withName(target)
                .withNamespace("shop")
                .endMetadata()
                .withNewSpec()
                .withNewScaleTargetRef()
                .withApiVersion("apps/v1")
                .withKind("Deployment")
                .withName(target)
                .endScaleTargetRef()
                .withMinReplicas(1)
                .withMaxReplicas(10)
                .addNewMetric()
                .withType("Resource")
                .withNewResource()
                .withName("memory")
                .withNewTarget()
                .withType("AverageValue")
                .withAverageValue(new Quantity("100Mi"))
                .endTarget()
                .endResource()
                .endMetric()
                .endSpec()
                .build();
    }
}
