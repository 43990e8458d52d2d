package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.List;

final class IdentityLeaseTest {
    private static final String LEASES =
            "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
    private static final RegistryConfig CONFIG =
            RegistryConfig.defaults()
                    .withIdentity(
                            new RegistryConfig.Identity("server-1", "host", "127.0.0.1:7443"));

    @Test
    void leaseSaysWhoLivesWhere() throws Exception {
        assertEquals("apiserver-vpgevais5ejplhfou3lk72mrba", IdentityLease.name("server-1"));
        try (var registry = TestRegistry.over(new InMemoryStore(), CONFIG)) {
            registry.api.roundNow(Duration.ofSeconds(20));
            var lease = registry.get(LEASES + "/" + IdentityLease.name("server-1")).json();
            assertEquals(
                    json(
                            """
                            {"apiserver.kubernetes.io/identity": "kube-apiserver",
                             "kubernetes.io/hostname": "host"}
                            """),
                    lease.at("/metadata/labels"));
            assertEquals(
                    json("{\"kubernetes.io/peer-advertise-address\": \"127.0.0.1:7443\"}"),
                    lease.at("/metadata/annotations"));
            assertEquals("2026-01-02T03:04:05.000000Z", lease.at("/spec/renewTime").asString());
            assertEquals(3600, lease.at("/spec/leaseDurationSeconds").asInt());
        }
    }

    private static JsonNode json(String text) {
        return Json.parse(text.getBytes(UTF_8));
    }

    @Test
    void leasesOfServersThatAreGoneLapse() throws Exception {
        try (var store = new InMemoryStore()) {
            try (var before = TestRegistry.over(store)) {
                create(before, "gone", "apiserver.kubernetes.io/identity", "01:00:00");
                create(before, "lives", "apiserver.kubernetes.io/identity", "02:30:00");
                create(before, "other", "example.com/identity", "01:00:00");
                before.api.close();
                try (var registry = TestRegistry.over(store, CONFIG)) {
                    registry.api.roundNow(Duration.ofSeconds(20));
                    registry.catchUp();
                    var names =
                            registry.get(LEASES)
                                    .json()
                                    .path("items")
                                    .valueStream()
                                    .map(one -> one.at("/metadata/name").asString())
                                    .toList();
                    assertEquals(List.of(IdentityLease.name("server-1"), "lives", "other"), names);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-24, 24})
    void aStepOfTheWallClockNeitherStopsRenewalsNorExpiresLeases(int hours) throws Exception {
        try (var registry = TestRegistry.over(new InMemoryStore(), CONFIG)) {
            String own = LEASES + "/" + IdentityLease.name("server-1");
            create(registry, "other", "apiserver.kubernetes.io/identity", "03:04:00");
            roundAfter(registry, Duration.ofSeconds(10));
            roundAfter(registry, Duration.ofSeconds(10));
            String renewed = registry.get(own).text("/spec/renewTime");

            registry.stepWallClock(Duration.ofHours(hours));
            roundAfter(registry, Duration.ofSeconds(10));

            assertNotEquals(renewed, registry.get(own).text("/spec/renewTime"));
            assertEquals(200, registry.get(LEASES + "/other").status());
            roundAfter(registry, Duration.ofHours(1));
            assertEquals(404, registry.get(LEASES + "/other").status());
        }
    }

    private static void roundAfter(TestRegistry registry, Duration time)
            throws InterruptedException {
        registry.catchUp();
        registry.pass(time);
        assertTrue(registry.api.roundNow(Duration.ofSeconds(20)));
    }

    private static void create(TestRegistry registry, String name, String label, String renewed)
            throws InterruptedException {
        var created =
                registry.call(
                        "POST",
                        LEASES,
                        """
                        {"metadata": {"name": "%s", "labels": {"%s": "kube-apiserver"}},
                         "spec": {"holderIdentity": "x", "leaseDurationSeconds": 3600,
                          "renewTime": "2026-01-02T%s.000000Z"}}
                        """
                                .formatted(name, label, renewed));
        assertEquals(201, created.status(), created.body());
    }
}
