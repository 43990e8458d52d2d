package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.HttpHeaders;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class NominationTest {
    private static final String NAMESPACE = "/api/v1/namespaces/default";
    private static final String POD = NAMESPACE + "/pods/p";

    private final TestRegistry registry = TestRegistry.over(new InMemoryStore());

    @BeforeEach
    void createPod() throws InterruptedException {
        registry.call(
                "POST", NAMESPACE + "/serviceaccounts", "{\"metadata\":{\"name\":\"default\"}}");
        registry.call(
                "POST",
                NAMESPACE + "/pods",
                """
                {"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}}\
                """);
    }

    @AfterEach
    void close() {
        registry.close();
    }

    @Test
    void bindingClearsTheNominatedNode() throws InterruptedException {
        nominate(registry.get(POD).text("/metadata/uid"));
        assertTrue(isNominated());

        var bound =
                registry.call(
                        "POST",
                        POD + "/binding",
                        """
                        {"metadata":{"name":"p"},"target":{"kind":"Node","name":"n2"}}\
                        """);

        assertEquals(201, bound.status(), bound.body());
        assertFalse(isNominated());
    }

    @Test
    void statusPatchWithAnotherUidIsRejected() throws InterruptedException {
        assertEquals(422, nominate("another"));
        assertFalse(isNominated());
    }

    private int nominate(String uid) throws InterruptedException {
        String patch =
                """
                {"metadata":{"uid":"%s"},"status":{"nominatedNodeName":"n1"}}\
                """
                        .formatted(uid);
        var type = HttpHeaders.of("Content-Type", "application/strategic-merge-patch+json");
        return registry.call("PATCH", POD + "/status", type, patch).status();
    }

    private boolean isNominated() throws InterruptedException {
        return registry.get(POD).body().contains("\"nominatedNodeName\"");
    }
}
