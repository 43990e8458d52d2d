package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.JsonNodeFactory;

import java.util.List;

/** What is too large, unknown or unreadable. */
final class LimitsTest {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private final TestRegistry registry = TestRegistry.open();

    @AfterEach
    void close() {
        registry.close();
    }

    @Test
    void bodyOfFourMebibytesIsTooLarge() throws InterruptedException {
        var answer = registry.call("POST", MAPS, object(4 << 20));
        assertEquals(413, answer.status());
        assertEquals("RequestEntityTooLarge", answer.text("/reason"));
        assertEquals("Request entity too large: limit is 3145728", answer.text("/message"));
    }

    @Test
    void objectLargerThanTheStoreTakesIsTooLarge() throws InterruptedException {
        String events = "/api/v1/namespaces/default/events";
        String event =
                "{\"metadata\":{\"name\":\"big\"},\"involvedObject\":{\"namespace\":\"default\"},"
                        + "\"message\":\""
                        + "x".repeat(2 << 20)
                        + "\"}";
        var answer = registry.call("POST", events, event);
        assertEquals(413, answer.status());
        assertEquals("Request entity too large: limit is 1572864", answer.text("/message"));
        assertEquals(404, registry.get(events + "/big").status());
    }

    @Test
    void unknownResourceIsNotFound() throws InterruptedException {
        var answer = registry.get("/api/v1/namespaces/default/nonsenses");
        assertEquals(404, answer.status());
        assertEquals("NotFound", answer.text("/reason"));
    }

    @Test
    void clusterScopedResourceInANamespaceIsNotFound() throws InterruptedException {
        assertEquals(404, registry.get("/api/v1/namespaces/default/nodes").status());
    }

    @Test
    void formThatNobodyCanGiveIsNotAcceptable() throws InterruptedException {
        var headers = HttpHeaders.of("Accept", "text/plain");
        assertEquals(406, registry.call("GET", MAPS, headers, "").status());
    }

    @Test
    void nameWithASlashIsInvalid() throws InterruptedException {
        var answer = registry.call("POST", MAPS, "{\"metadata\":{\"name\":\"a/b\"}}");
        assertEquals(422, answer.status());
        assertEquals("metadata.name", answer.text("/details/causes/0/field"));
    }

    private static String object(int sizeBytes) {
        return "{\"metadata\":{\"name\":\"big\"},\"data\":{\"k\":\""
                + "x".repeat(sizeBytes)
                + "\"}}";
    }

    /** The managed fields name each element of a list by its key. */
    @Test
    void objectThatCouldNotBeReadAgainIsNotStored() throws InterruptedException {

        String path = "/api/v1/namespaces/default/podtemplates";
        String template =
                """
                {"metadata": {"name": "a"}, "template": {"spec": {"containers": [
                  {"name": "c", "image": "i", "env": [{"name": "%s"}]}]}}}
                """
                        .formatted("A".repeat(60_000));

        var answer = registry.call("POST", path, template);

        assertEquals(400, answer.status());
        assertEquals(
                "a field name, map key or list key has more than 50000 bytes",
                answer.text("/message"));
        assertEquals(404, registry.get(path + "/a").status());
    }

    @Test
    void deepestObjectIsListedAndDeleted() throws InterruptedException {
        String path = "/apis/apps/v1/namespaces/default/controllerrevisions";
        int levels = Json.DEPTH_MAX - 2;
        String object =
                "{\"metadata\":{\"name\":\"a\"},\"revision\":1,\"data\":{\"a\":"
                        + "[".repeat(levels)
                        + "]".repeat(levels)
                        + "}}";
        var yaml = HttpHeaders.of("Accept", "application/yaml");

        assertEquals(201, registry.call("POST", path, object).status());
        assertEquals(200, registry.call("GET", path, yaml, "").status());
        assertEquals(200, registry.call("DELETE", path, yaml, "").status());
        assertEquals(404, registry.get(path + "/a").status());
    }

    @Test
    void updateCannotAddALongName() throws InterruptedException {
        String path = "/api/v1/namespaces/default/podtemplates";
        String template =
                """
                {"metadata": {"name": "a"}, "template": {"spec": {"containers": [
                  {"name": "c", "image": "i", "env": [{"name": "KEY"}]}]}}}
                """;
        assertEquals(201, registry.call("POST", path, template).status());

        var answer =
                registry.patch("merge", path + "/a", template.replace("KEY", "A".repeat(60_000)));

        assertEquals(400, answer.status());
    }

    @Test
    void objectWithALongNameFromAnEarlierReleaseCanBeListedChangedAndDeleted()
            throws InterruptedException {
        String path = "/apis/apps/v1/namespaces/default/controllerrevisions";
        String name = "A".repeat(200_000);
        String stored =
                """
                {"kind":"ControllerRevision","apiVersion":"apps/v1","metadata":{"name":"a",\
                "namespace":"default","uid":"u","finalizers":["a.test/b"]},"data":{"%s":1},"revision":1}\
                """
                        .formatted(name);
        var key = StorageKeys.key(new GroupResource("apps", "controllerrevisions"), "default", "a");
        var _ = registry.store().commit(Transaction.put(key, Bytes.utf8(stored)));

        assertTrue(registry.get(path).body().contains(name));
        assertEquals(200, registry.patch("merge", path + "/a", "{\"revision\":2}").status());
        assertEquals(200, registry.call("DELETE", path + "/a", "").status());
        assertEquals(
                200,
                registry.patch("merge", path + "/a", "{\"metadata\":{\"finalizers\":null}}")
                        .status());
        assertEquals(404, registry.get(path + "/a").status());
    }

    @Test
    void managedFieldsThatDoNotFitAreDroppedExceptByAnApply() throws InterruptedException {
        var map =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("apiVersion", "v1")
                        .put("kind", "ConfigMap");
        var data = map.putObject("data");
        for (int i = 0; i < 3_300; i++) {
            data.put("k".repeat(240) + i, "v");
        }
        registry.call("POST", MAPS, "{\"metadata\":{\"name\":\"grown\"},\"data\":{\"a\":\"b\"}}");

        map.putObject("metadata").put("name", "grown");
        var applied =
                registry.call(
                        "PATCH",
                        MAPS + "/grown?fieldManager=test",
                        HttpHeaders.of("Content-Type", "application/apply-patch+yaml"),
                        map.toString());
        var updated = registry.call("PUT", MAPS + "/grown", map.toString());
        map.putObject("metadata").put("name", "created");
        var created = registry.call("POST", MAPS, map.toString());

        assertEquals(413, applied.status());
        assertEquals(200, updated.status());
        assertEquals(201, created.status());
        for (String name : List.of("grown", "created")) {
            var stored = registry.get(MAPS + "/" + name).json();
            assertEquals(data, stored.path("data"));
            assertFalse(stored.path("metadata").has("managedFields"));
        }
    }
}
