package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.IndentedJson;
import io.trireme.apiserver.HttpHeaders;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What people see who ask a server with curl, Wget or a browser; whole texts as Go writes them. */
final class PrettyAnswersTest {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final HttpHeaders CURL = HttpHeaders.of("User-Agent", "curl/8.5.0");

    private final TestRegistry registry = TestRegistry.open();

    @BeforeEach
    void oneMapIsThere() throws InterruptedException {
        var created =
                registry.call(
                        "POST",
                        MAPS + "?fieldManager=test",
                        """
                        {"metadata":{"name":"a"},"data":{"k":"<v>"}}\
                        """);
        assertEquals(201, created.status(), created.body());
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private String get(String target, HttpHeaders headers) throws InterruptedException {
        var answer = registry.call("GET", target, headers, "");
        assertEquals(200, answer.status(), answer.body());
        return answer.body();
    }

    @Test
    void anObjectHasALineForEachField() throws InterruptedException {
        var object = registry.get(MAPS + "/a");
        assertEquals(
                """
                {
                  "kind": "ConfigMap",
                  "apiVersion": "v1",
                  "metadata": {
                    "name": "a",
                    "namespace": "default",
                    "uid": "UID",
                    "resourceVersion": "VERSION",
                    "creationTimestamp": "2026-01-02T03:04:05Z",
                    "managedFields": [
                      {
                        "manager": "test",
                        "operation": "Update",
                        "apiVersion": "v1",
                        "time": "2026-01-02T03:04:05Z",
                        "fieldsType": "FieldsV1",
                        "fieldsV1": {
                          "f:data": {
                            ".": {},
                            "f:k": {}
                          }
                        }
                      }
                    ]
                  },
                  "data": {
                    "k": "\\u003cv\\u003e"
                  }
                }\
                """
                        .replace("UID", object.text("/metadata/uid"))
                        .replace("VERSION", object.text("/metadata/resourceVersion")),
                get(MAPS + "/a", CURL));
    }

    @Test
    void aListEndsWithoutALineEnd() throws InterruptedException {
        String none = get("/api/v1/namespaces/default/secrets", CURL);
        assertEquals(
                """
                {
                  "kind": "SecretList",
                  "apiVersion": "v1",
                  "metadata": {
                    "resourceVersion": "VERSION"
                  },
                  "items": []
                }\
                """
                        .replace(
                                "VERSION",
                                none.replaceAll("(?s).*\"resourceVersion\": \"(\\d+)\".*", "$1")),
                none);
        assertTrue(get(MAPS, CURL).contains("\n  \"items\": [\n    {\n      \"metadata\": {\n"));
    }

    /** It is laid out while it is sent. */
    @Test
    void aLongListLooksAsAShortOne() throws InterruptedException {
        String text = "x".repeat(50_000);
        for (int i = 0; i < 5; i++) {
            registry.call(
                    "POST",
                    MAPS,
                    "{\"metadata\":{\"name\":\"long"
                            + i
                            + "\"},\"data\":{\"k\":\""
                            + text
                            + "\"}}");
        }
        String compact = get(MAPS, HttpHeaders.EMPTY);
        assertEquals(new String(IndentedJson.of(compact.getBytes(UTF_8)), UTF_8), get(MAPS, CURL));
    }

    @ParameterizedTest
    @CsvSource({
        "'', curl/8.5.0, '', true",
        "'', Wget/1.21, '', true",
        "'', Mozilla/5.0 (X11), '', true",
        "'', kubectl/v1.36.2, '', false",
        "'', kubectl/v1.36.2, application/json;pretty=1, true",
        "'', kubectl/v1.36.2, application/json;pretty=0, false",
        "?pretty=true, kubectl/v1.36.2, '', true",
        "?pretty=1, kubectl/v1.36.2, '', true",
        "?pretty=yes, kubectl/v1.36.2, '', false",
        "?pretty=0, curl/8.5.0, '', false",
        "?pretty=, curl/8.5.0, '', true"
    })
    void whoAsksOrIsAPersonGetsLines(String query, String agent, String accept, boolean pretty)
            throws InterruptedException {
        var headers = HttpHeaders.of("User-Agent", agent).and("Accept", accept);
        assertEquals(pretty, get(MAPS + "/a" + query, headers).contains("\n  \"kind\""));
    }

    /** One line an event, whoever asks. */
    @Test
    void aWatchStaysCompact() throws InterruptedException {
        String events = get(MAPS + "?watch=1&timeoutSeconds=1&pretty=1", CURL);
        assertEquals(1, events.lines().count());
        assertTrue(events.startsWith("{\"type\":\"ADDED\",\"object\":{\"kind\""), events);
    }
}
