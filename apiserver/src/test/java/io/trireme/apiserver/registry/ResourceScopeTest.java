package io.trireme.apiserver.registry;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** The namespace in a path is what was authorized, so it must also be what is served. */
final class ResourceScopeTest {
    private static final String GROUP = "/apis/shop.example.com/v1";

    private final TestRegistry registry = TestRegistry.open();

    @AfterEach
    void close() {
        registry.close();
    }

    /** Defines widgets, and creates the widget {@code a}. */
    private void createWidget(String scope, String collection) throws InterruptedException {
        var defined =
                registry.call(
                        "POST",
                        "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                        """
                        {"metadata": {"name": "widgets.shop.example.com"},
                         "spec": {"group": "shop.example.com", "scope": "%s",
                          "names": {"plural": "widgets", "kind": "Widget"},
                          "versions": [{"name": "v1", "served": true, "storage": true,
                                        "schema": {"openAPIV3Schema": {"type": "object"}}}]}}
                        """
                                .formatted(scope));
        assertEquals(201, defined.status(), defined::body);
        String widget =
                """
                {"apiVersion": "shop.example.com/v1", "kind": "Widget", "metadata": {"name": "a"}}
                """;
        await().until(() -> registry.call("POST", GROUP + collection, widget).status() == 201);
    }

    @Test
    void clusterScopedObjectIsInNoNamespace() throws InterruptedException {
        createWidget("Cluster", "/widgets");

        for (String path : List.of("/widgets", "/widgets/a")) {
            String target = GROUP + "/namespaces/default" + path;
            assertEquals(404, registry.get(target).status(), path);
            assertEquals(404, registry.call("DELETE", target, "").status(), path);
        }
    }

    @Test
    void dotsAsANamespaceReachNoOtherObjects() throws InterruptedException {
        createWidget("Namespaced", "/namespaces/default/widgets");

        for (String namespace : List.of("..", ".")) {
            var list = registry.get(GROUP + "/namespaces/" + namespace + "/widgets");
            assertEquals(0, list.json().path("items").size(), list::body);
        }
        assertEquals(404, registry.get(GROUP + "/widgets/a").status());
    }
}
