package io.trireme.apiserver.registry;

import static io.trireme.apiserver.TestWaits.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;

import java.time.Duration;

final class RetiredGrantsTest {
    private static final String BINDINGS = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings";
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static void bind(TestRegistry server, String name, boolean autoUpdate)
            throws InterruptedException {
        String binding =
                """
                {"metadata":{"name":"%s","annotations":{"rbac.authorization.kubernetes.io/autoupdate":"%s"}},
                 "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"system:node"}}\
                """
                        .formatted(name, autoUpdate);
        assertEquals(201, server.call("POST", BINDINGS, binding).status());
    }

    @Test
    void bindingIsDeletedUnlessItOptedOut() throws InterruptedException {
        try (var server = TestRegistry.over(new InMemoryStore())) {
            bind(server, "trireme:nodes", true);
            bind(server, "trireme:controllers", false);
            await().until(() ->
                    server.get(BINDINGS + "?resourceVersion=0")
                            .json()
                            .toString()
                            .contains("trireme:controllers"));
            assertTrue(server.api.roundNow(LIMIT));

            assertEquals(404, server.get(BINDINGS + "/trireme:nodes").status());
            assertEquals(200, server.get(BINDINGS + "/trireme:controllers").status());
        }
    }
}
