package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.apiserver.metrics.PrometheusText;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.util.List;

final class UsageMetricsTest {
    @AutoClose private final TestRegistry registry = TestRegistry.open();

    @Test
    void objectsAreCountedOverAllNamespaces() throws Exception {
        for (String namespace : List.of("default", "kube-system")) {
            String path = "/apis/apps/v1/namespaces/" + namespace + "/controllerrevisions";
            String body = "{\"metadata\": {\"name\": \"a\"}, \"data\": {}, \"revision\": 1}";
            assertEquals(201, registry.call("POST", path, body).status());
        }
        registry.catchUp();

        assertEquals(
                List.of(
                        "apiserver_resource_objects{group=\"apps\",resource=\"controllerrevisions\"} 2",
                        "apiserver_storage_objects{resource=\"controllerrevisions.apps\"} 2"),
                series("apiserver_.*_objects.*controllerrevisions.*"));
    }

    @Test
    void deprecatedApisAreListedWithoutNamesThatAClientInvented() throws Exception {
        registry.get("/api/v1/componentstatuses");
        registry.get("/api/v1/namespaces/default/endpoints/a/invented");
        registry.get("/api/v1/configmaps");

        assertEquals(
                List.of(
                        "apiserver_requested_deprecated_apis{group=\"\",version=\"v1\",resource=\"componentstatuses\",subresource=\"\",removed_release=\"\"} 1"),
                series(
                        "apiserver_requested_deprecated_apis.*(componentstatuses|invented|configmaps).*"));
    }

    private List<String> series(String pattern) {
        return PrometheusText.of(registry.api.metrics())
                .lines()
                .filter(line -> line.matches(pattern))
                .toList();
    }
}
