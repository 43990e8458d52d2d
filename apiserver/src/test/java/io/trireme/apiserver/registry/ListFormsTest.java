package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.trireme.apiserver.HttpHeaders;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.util.List;

/**
 * What lists keep of their objects' encodings is never seen: an item is what a read of the object
 * alone gives, which is made anew each time.
 */
final class ListFormsTest {
    private static final String PODS = "/api/v1/namespaces/default/pods";
    private static final String TABLE = "application/json;as=Table;g=meta.k8s.io;v=v1";
    private static final String PROTOBUF = "application/vnd.kubernetes.protobuf";
    private static final String PARTIAL = ";as=PartialObjectMetadata;g=meta.k8s.io;v=v1";
    private static final String PARTIAL_LIST = ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

    private final TestRegistry registry = TestRegistry.open();

    @BeforeEach
    void podThatWasRestarted() throws InterruptedException {
        created(
                "/api/v1/namespaces/default/serviceaccounts",
                "{\"metadata\":{\"name\":\"default\"}}");
        created(
                PODS,
                """
                {"metadata":{"name":"p","annotations":{"a":"}\\"{\\\\"}},"spec":{"nodeName":"n",
                "containers":[{"name":"c","image":"i"}]}}\
                """);
        status("Running");
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private void created(String path, String body) throws InterruptedException {
        var answer = registry.call("POST", path, body);
        assertEquals(201, answer.status(), answer.body());
    }

    private void status(String phase) throws InterruptedException {
        var answer =
                registry.patch(
                        "merge",
                        PODS + "/p/status",
                        """
                        {"status":{"phase":"%s","containerStatuses":[{"name":"c","image":"i",
                        "imageID":"","ready":false,"restartCount":2,"lastState":{"terminated":
                        {"exitCode":1,"finishedAt":"2026-01-02T03:04:00Z"}}}]}}\
                        """
                                .formatted(phase));
        assertEquals(200, answer.status(), answer.body());
    }

    private TestRegistry.Answer get(String target, String accept) throws InterruptedException {
        return registry.call("GET", target, HttpHeaders.of("Accept", accept), "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"None", "Metadata", "Object"})
    void rowsAreThoseOfTheObjectAlone(String include) throws InterruptedException {
        String query = "?includeObject=" + include;
        var first = get(PODS + query, TABLE).json().path("rows");
        assertEquals(get(PODS + "/p" + query, TABLE).json().path("rows"), first);
        assertEquals("2 (5s ago)", first.at("/0/cells/3").asString());

        registry.passSecond();
        var older = get(PODS + query, TABLE).json().path("rows");
        assertEquals(get(PODS + "/p" + query, TABLE).json().path("rows"), older);
        assertEquals("2 (6s ago)", older.at("/0/cells/3").asString());

        status("Failed");
        var changed = get(PODS + query, TABLE).json().path("rows");
        assertEquals(get(PODS + "/p" + query, TABLE).json().path("rows"), changed);
        assertEquals("Completed", changed.at("/0/conditions/0/type").asString());
    }

    @Test
    void metadataIsThatOfTheObjectAlone() throws InterruptedException {
        var one = get(PODS + "/p", "application/json" + PARTIAL).json();
        var list = get(PODS, "application/json" + PARTIAL_LIST).json();
        assertEquals(one.toString(), list.at("/items/0").toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void protobufItemsAreThoseOfTheObjectAlone(boolean partial) throws InterruptedException {
        var first = protobufItem(partial);
        assertEquals(protobufObject(partial), first);
        status("Failed");
        var changed = protobufItem(partial);
        assertEquals(protobufObject(partial), changed);
        assertNotEquals(first, changed);
    }

    private JsonNode protobufItem(boolean partial) throws InterruptedException {
        var list = get(PODS, PROTOBUF + (partial ? PARTIAL_LIST : ""));
        return ProtobufBodies.object(list.bytes()).at("/items/0");
    }

    /** Items do not name their kind. */
    private JsonNode protobufObject(boolean partial) throws InterruptedException {
        var answer = get(PODS + "/p", PROTOBUF + (partial ? PARTIAL : ""));
        return ProtobufBodies.object(answer.bytes()).remove(List.of("kind", "apiVersion"));
    }
}
