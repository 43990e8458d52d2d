package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;

final class NominationTest {
    private static final String NAMESPACE = "/api/v1/namespaces/default";
    private static final String POD = NAMESPACE + "/pods/p";

    @Test
    void bindingClearsTheNominatedNode() throws InterruptedException {
        try (var registry = TestRegistry.over(new InMemoryStore())) {
            registry.call(
                    "POST",
                    NAMESPACE + "/serviceaccounts",
                    "{\"metadata\":{\"name\":\"default\"}}");
            registry.call(
                    "POST",
                    NAMESPACE + "/pods",
                    """
                    {"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}}""");
            var nominated =
                    registry.call(
                            "PUT",
                            POD + "/status",
                            """
                    {"metadata":{"name":"p"},"status":{"nominatedNodeName":"n1"}}""");
            assertTrue(nominated.body().contains("\"nominatedNodeName\":\"n1\""), nominated.body());

            var bound =
                    registry.call(
                            "POST",
                            POD + "/binding",
                            """
                    {"metadata":{"name":"p"},"target":{"kind":"Node","name":"n2"}}""");

            assertEquals(201, bound.status(), bound.body());
            String pod = registry.call("GET", POD, "").body();
            assertFalse(pod.contains("\"nominatedNodeName\""), pod);
        }
    }
}
