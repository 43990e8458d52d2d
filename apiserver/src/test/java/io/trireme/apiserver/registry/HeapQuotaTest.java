package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Writes are rejected before stored objects fill the heap, and the way out stays open. */
final class HeapQuotaTest {
    private static final String DEFAULT = "/api/v1/namespaces/default";
    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
    private static final long HEAP_BYTES = 2 << 20;

    private final TestRegistry registry = TestRegistry.withHeap(new InMemoryStore(), HEAP_BYTES);

    @AfterEach
    void close() {
        registry.close();
    }

    private TestRegistry.Answer create(String collection, String name, String rest)
            throws InterruptedException {
        var answer =
                registry.call(
                        "POST",
                        collection,
                        "{\"metadata\":{\"name\":\"%s\"}%s}".formatted(name, rest));
        // A list of the present waits for the caches, and with them for the count.
        registry.get("/api/v1/namespaces");
        return answer;
    }

    /** Creates objects until one is rejected, and returns that response. */
    private TestRegistry.Answer fill(String collection, String rest) throws InterruptedException {
        for (int i = 0; i < 2000; i++) {
            var answer = create(collection, "o" + i, rest);
            if (answer.status() != 201) {
                return answer;
            }
        }
        throw new AssertionError("nothing was rejected");
    }

    private long gauge(String name) {
        return (Long) registry.metrics.getGauges().get(name).getValue();
    }

    private static String annotation(int bytes) {
        return "{\"metadata\":{\"annotations\":{\"a\":\"" + "x".repeat(bytes) + "\"}}}";
    }

    @Test
    void secretsFarLargerThanTheHeapAreAccepted() throws InterruptedException {
        long before = gauge("trireme_object_memory_bytes");
        for (int i = 0; i < 20; i++) {
            String data = ",\"data\":{\"release\":\"" + "QUJD".repeat(100_000) + "\"}";
            assertEquals(201, create(DEFAULT + "/secrets", "s" + i, data).status());
        }
        long each = (gauge("trireme_object_memory_bytes") - before) / 20;
        assertTrue(each > 1000 && each < 4000, each + " bytes");
    }

    @Test
    void largeObjectsThatControllersDecodeAreCountedByTheirSize() throws InterruptedException {
        create(DEFAULT + "/serviceaccounts", "a", "");
        long before = gauge("trireme_object_memory_bytes");
        registry.patch("merge", DEFAULT + "/serviceaccounts/a", annotation(100_000));
        registry.catchUp();
        assertTrue(gauge("trireme_object_memory_bytes") - before >= 200_000);
    }

    @Test
    void atTheLimitOnlyGrowthIsRejectedUntilObjectsAreDeleted() throws InterruptedException {
        create(DEFAULT + "/serviceaccounts", "a", "");
        create("/api/v1/nodes", "n", "");

        var rejected = fill(DEFAULT + "/configmaps", "");

        assertEquals(507, rejected.status());
        assertTrue(rejected.text("/message").contains("TRIREME_HEAP_MAX"), rejected.body());
        assertTrue(
                gauge("trireme_object_memory_bytes") >= gauge("trireme_object_memory_limit_bytes"));
        assertEquals(
                507,
                registry.patch("merge", DEFAULT + "/serviceaccounts/a", annotation(5000)).status());
        assertEquals(
                200,
                registry.patch("merge", DEFAULT + "/serviceaccounts/a", annotation(10)).status());
        assertEquals(201, create(LEASES, "l", "").status());
        assertEquals(
                200,
                registry.patch(
                                "merge",
                                LEASES + "/l",
                                "{\"spec\":{\"holderIdentity\":\"%s\"}}".formatted("h".repeat(500)))
                        .status());
        assertEquals(507, registry.patch("merge", LEASES + "/l", annotation(100_000)).status());
        assertEquals(
                200,
                registry.patch(
                                "merge",
                                "/api/v1/nodes/n/status",
                                "{\"status\":{\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\",\"message\":\"%s\"}]}}"
                                        .formatted("m".repeat(2000)))
                        .status());
        assertEquals(200, registry.call("DELETE", DEFAULT + "/configmaps", "").status());
        registry.catchUp();
        assertEquals(201, create(DEFAULT + "/configmaps", "again", "").status());
    }

    @Test
    void aFloodOfLeasesLeavesMemoryForThoseOfNodes() throws InterruptedException {
        assertEquals(507, fill(LEASES, "").status());
        assertEquals(201, create(LEASES.replace("default", "kube-node-lease"), "n", "").status());
    }

    @Test
    void aFloodOfEventsLeavesMemoryForOtherObjects() throws InterruptedException {
        var rejected = fill(DEFAULT + "/events", ",\"involvedObject\":{\"namespace\":\"default\"}");
        assertEquals(507, rejected.status(), rejected.body());
        assertEquals(201, create(DEFAULT + "/configmaps", "a", "").status());
    }
}
