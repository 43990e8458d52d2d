package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.configMap;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.TestObjects.podOn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.ApiEventRecorder;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.device.DeviceClass;
import io.trireme.controllers.device.TestDevices;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.resourcequota.ResourceQuotaLoop;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

class ResourceQuotaControllerTest {
    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void usageIsCountedAndGivenBack() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        cluster.server.add(configMap("a", List.of()));
        cluster.server.add(configMap("b", List.of()));
        cluster.server.add(podOn(FakeCluster.NODE, "p", 0));
        // Less than there is: that is no error, and what is used is said.
        cluster.server.add(quota(Map.of("configmaps", "1", "pods", "5", "requests.cpu", "2")));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            // With the ConfigMap of the cluster's CA.
            eventually(() -> assertEquals("{configmaps=3, pods=1, requests.cpu=0}", used()));
            assertEquals(quota().getSpec().getHard(), quota().getStatus().getHard());

            cluster.client.resource(ConfigMap.class).delete("shop", "a", DeleteOptions.DEFAULT);
            Pod pod = cluster.find(Pod.class, "p").orElseThrow();
            Pod _ =
                    cluster.client
                            .resource(Pod.class)
                            .updateStatus(
                                    new PodBuilder(pod)
                                            .editStatus()
                                            .withPhase("Succeeded")
                                            .endStatus()
                                            .build());

            eventually(() -> assertEquals("{configmaps=2, pods=0, requests.cpu=0}", used()));
        }
    }

    @Test
    void claimsAddToPodsWhileTheirClassNamesTheResource() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        Pod pod = podOn(FakeCluster.NODE, "p", 0);
        pod.getSpec().setOverhead(Map.of("d.io/gpu", new Quantity("2")));
        cluster.server.add(pod);
        cluster.server.add(
                TestDevices.claim("c", TestDevices.ONE_GPU.replace("gpu", "gpu, count: 3")));
        cluster.server.add(TestDevices.gpuClass("extendedResourceName: d.io/gpu"));
        cluster.server.add(quota(Map.of("requests.d.io/gpu", "9")));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertEquals("{requests.d.io/gpu=5}", used()));

            cluster.client.resource(DeviceClass.class).delete("", "gpu", DeleteOptions.DEFAULT);

            eventually(() -> assertEquals("{requests.d.io/gpu=2}", used()));
        }
    }

    /** A cache that misses a pod must not let others have its room. */
    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void lowerCountWaitsForTheCaches(int timeouts) {
        cluster.server.add(podOn(FakeCluster.NODE, "p", 0));
        ResourceQuota quota = quota(Map.of("pods", "1"));
        quota.setStatus(
                new ResourceQuotaBuilder()
                        .withNewStatus()
                        .addToUsed("pods", new Quantity("1"))
                        .endStatus()
                        .build()
                        .getStatus());
        cluster.server.add(quota);
        var metrics = new MetricRegistry();
        var clock = InstantSource.system();
        try (var informers = new SharedInformers(cluster.client, new Random(1), metrics);
                var metadata =
                        new MetadataCaches(cluster.client, informers, new Random(1), metrics);
                var events = ApiEventRecorder.open(cluster.client, "test", "", clock, metrics);
                var loop =
                        ResourceQuotaLoop.of(
                                new Lagging<>(
                                        informers.informer(Pod.class), new AtomicInteger(timeouts)),
                                informers.informer(Service.class),
                                new RequiredInformers(informers),
                                metadata,
                                1,
                                metrics)) {
            informers.start();
            eventually(() -> assertEquals(List.of(), informers.unsynced()));
            try (var _ = loop.start(new LeaderTerm(cluster.client, events, clock))) {
                eventually(() -> assertEquals(1, quota().getStatus().getHard().size()));
                assertEquals("{pods=1}", used());
            }
        }
    }

    private ResourceQuota quota() {
        return cluster.find(ResourceQuota.class, "q").orElseThrow();
    }

    private String used() {
        return new TreeMap<>(quota().getStatus().getUsed()).toString();
    }

    private static ResourceQuota quota(Map<String, String> limits) {
        var hard = new TreeMap<String, Quantity>();
        limits.forEach((name, amount) -> hard.put(name, new Quantity(amount)));
        return new ResourceQuotaBuilder()
                .withNewMetadata()
                .withName("q")
                .withNamespace("shop")
                .endMetadata()
                .withNewSpec()
                .withHard(hard)
                .endSpec()
                .build();
    }

    /** Shows nothing until a wait for it succeeds. The first waits time out. */
    private record Lagging<T extends HasMetadata>(Informer<T> informer, AtomicInteger timeouts)
            implements Informer<T> {
        @Override
        public Optional<T> find(ObjectKey key) {
            return timeouts.get() < 0 ? informer.find(key) : Optional.empty();
        }

        @Override
        public List<T> list() {
            return timeouts.get() < 0 ? informer.list() : List.of();
        }

        @Override
        public List<T> listNamespace(String namespace) {
            return timeouts.get() < 0 ? informer.listNamespace(namespace) : List.of();
        }

        @Override
        public List<T> byIndex(String index, String value) {
            return timeouts.get() < 0 ? informer.byIndex(index, value) : List.of();
        }

        @Override
        public void addIndex(String index, Function<T, List<String>> values) {
            informer.addIndex(index, values);
        }

        @Override
        public void addHandler(EventHandler<T> handler) {
            informer.addHandler(handler);
        }

        @Override
        public boolean hasSynced() {
            return informer.hasSynced();
        }

        @Override
        public String lastResourceVersion() {
            return informer.lastResourceVersion();
        }

        @Override
        public boolean awaitRevision(String resourceVersion, Duration limit) {
            return timeouts.decrementAndGet() < 0;
        }
    }
}
