package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.configMap;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.TestObjects.owned;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.DeleteOptions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** The collector's caches do not show what an owner owns, or who else owns that. */
class LaggingDependentsTest {
    private static final String WIDGETS = "/apis/example.com/v1/";

    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);
    private ConfigMap owner;

    @BeforeEach
    void addOwner() {
        cluster.server.add(namespace("shop"));
        owner = cluster.server.add(configMap("owner", List.of()));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void dependentThatItsCacheDoesNotShowIsFreed() throws InterruptedException {
        try (var collector = new RunningCollector(cluster, System::nanoTime)) {
            eventually(() -> assertTrue(collector.caches.synced()));
            stopWidgetWatch();
            shop.addWidget("freed", owner, true);

            shop.finalizeAndDelete("owner", "orphan");

            eventually(() -> assertTrue(cluster.find(ConfigMap.class, "owner").isEmpty()));
            assertEquals(List.of(), shop.widgetOwners("freed"));
        }
    }

    @Test
    void dependentOfAKindThatIsNewToTheServerIsFreed() throws InterruptedException {
        cluster.unserved.add("example.com");
        try (var collector = new RunningCollector(cluster, System::nanoTime)) {
            eventually(() -> assertTrue(collector.caches.synced()));
            cluster.unserved.clear();
            shop.addWidget("freed", owner, true);

            shop.finalizeAndDelete("owner", "orphan");

            eventually(() -> assertTrue(cluster.find(ConfigMap.class, "owner").isEmpty()));
            assertEquals(List.of(), shop.widgetOwners("freed"));
        }
    }

    @Test
    void dependentThatItsCacheDoesNotShowGoesBeforeItsOwner() throws InterruptedException {
        try (var collector = new RunningCollector(cluster, System::nanoTime)) {
            eventually(() -> assertTrue(collector.caches.synced()));
            stopWidgetWatch();
            shop.addWidget("blocking", owner, true);

            shop.finalizeAndDelete("owner", "foregroundDeletion");

            eventually(() -> assertTrue(last("GET", WIDGETS + "namespaces/shop/widgets?") >= 0));
            cluster.server.clearInterceptors();
            eventually(() -> assertTrue(cluster.find(ConfigMap.class, "owner").isEmpty()));
            int ownerReleased = last("PATCH", "/api/v1/namespaces/shop/configmaps/owner");
            int dependentDeleted = last("DELETE", WIDGETS + "namespaces/shop/widgets/blocking");
            assertTrue(0 <= dependentDeleted && dependentDeleted < ownerReleased);
        }
    }

    @Test
    void dependentThatGotAnotherOwnerMeanwhileStays() throws InterruptedException {
        ConfigMap other = cluster.server.add(configMap("other", List.of()));
        shop.addWidget("shared", owner, false);
        try (var collector = new RunningCollector(cluster, System::nanoTime)) {
            eventually(() -> assertTrue(collector.caches.synced()));
            stopWidgetWatch();
            shop.setWidgetOwners("shared", owner, other);

            cluster.client.resource(ConfigMap.class).delete("shop", "owner", DeleteOptions.DEFAULT);

            eventually(() -> assertEquals(1, shop.widgetOwners("shared").size()));
            assertEquals("other", shop.widgetOwners("shared").getFirst().getName());
        }
    }

    @Test
    void noDependentIsReadBeforeItIsDeleted() throws InterruptedException {
        for (int i = 0; i < 20; i++) {
            cluster.server.add(owned(configMap("dependent-" + i, List.of()), owner, false));
        }
        try (var collector = new RunningCollector(cluster, System::nanoTime)) {
            eventually(() -> assertTrue(collector.caches.synced()));
            cluster.client.resource(ConfigMap.class).delete("shop", "owner", DeleteOptions.DEFAULT);

            eventually(() -> assertEquals(List.of(), cluster.server.stored(ConfigMap.class)));
            assertEquals(-1, last("GET", "/api/v1/namespaces/shop/configmaps/dependent"));
        }
    }

    private void stopWidgetWatch() {
        cluster.server.intercept(call -> {
            if (call.pathAndQuery().startsWith(WIDGETS + "widgets?")) {
                throw ApiUnreachableException.withoutEffect("no watch", null);
            }
        });
        cluster.server.breakWatches();
    }

    /** The place of the last such call among all; -1 if there was none. */
    private int last(String method, String path) {
        List<ApiCall> calls = cluster.server.calls();
        for (int i = calls.size() - 1; i >= 0; i--) {
            if (calls.get(i).method().equals(method)
                    && calls.get(i).pathAndQuery().startsWith(path)) {
                return i;
            }
        }
        return -1;
    }
}
