package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.configMap;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.TestObjects.owned;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.trireme.client.ApiUnreachableException;
import io.trireme.controllers.cache.MetadataCaches;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** As when a definition is left over whose conversion webhook was uninstalled. */
class UnreadableKindTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void garbageOfOtherKindsIsCollectedAndNoDependentIsLostThatWasToBeFreed()
            throws InterruptedException {
        cluster.server.intercept(call -> {
            if (call.pathAndQuery().startsWith("/apis/example.com/")) {
                throw ApiUnreachableException.withoutEffect("no webhook", null);
            }
        });
        cluster.server.add(namespace("shop"));
        ConfigMap owner = configMap("owner", List.of());
        owner.getMetadata().setUid("gone");
        cluster.server.add(owned(configMap("garbage", List.of()), owner, false));
        ConfigMap leaving = cluster.server.add(configMap("leaving", List.of()));
        shop.addWidget("freed", leaving, false);
        var nanos = new AtomicLong();
        try (var collector = new RunningCollector(cluster, nanos::get)) {
            MetadataCaches caches = collector.caches;
            eventually(() -> assertTrue(caches.findUid(uid("garbage")).isPresent()));
            assertFalse(caches.usable());

            shop.finalizeAndDelete("leaving", "orphan");
            nanos.addAndGet(Duration.ofSeconds(30).toNanos());

            eventually(() -> assertTrue(cluster.find(ConfigMap.class, "garbage").isEmpty()));
            cluster.server.clearInterceptors();
            eventually(() -> assertTrue(cluster.find(ConfigMap.class, "leaving").isEmpty()));
            assertEquals(List.of(), shop.widgetOwners("freed"));
        }
    }

    private String uid(String name) {
        return cluster.find(ConfigMap.class, name).orElseThrow().getMetadata().getUid();
    }
}
