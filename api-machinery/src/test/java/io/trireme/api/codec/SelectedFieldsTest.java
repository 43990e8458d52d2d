package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.status.ApiStatusException;

import org.junit.jupiter.api.Test;

import java.util.List;

final class SelectedFieldsTest {
    private static String read(String json, List<List<String>> paths) {
        var fields = SelectedFields.of(paths);
        String stored = fields.readStored(json.getBytes(UTF_8)).toString();
        assertEquals(fields.read(json.getBytes(UTF_8)).toString(), stored, json);
        return stored;
    }

    @Test
    void whitespaceEscapedNamesAndDuplicatesAreReadAsByTheParser() {
        for (String json :
                List.of(
                        " {\"a\":{\"b\":1}}",
                        "{\"c\": 2,\"a\":{\"b\":1}}",
                        "{\"a\":{\"b\": 1}}",
                        "{\"a\":{\"b\":1 }}",
                        "{\"\\u0061\":{\"b\":1}}",
                        "{\"a\":{\"b\":2},\"a\":{\"b\":1}}")) {
            assertEquals("{\"a\":{\"b\":1}}", read(json, List.of(List.of("a", "b"))));
        }
    }

    @Test
    void specialCharactersAreFoundAtEveryOffsetOfALongString() {
        for (String special : List.of("", "\\\"", "\\\\", "\\n", "é", "}")) {
            for (int offset = 0; offset < 80; offset++) {
                String text = '"' + "x".repeat(offset) + special + "y".repeat(offset) + '"';
                assertEquals(
                        "{\"b\":" + text + "}",
                        read(
                                "{\"a\":[%1$s],\"b\":%1$s,\"c\":%1$s}".formatted(text),
                                List.of(List.of("b"))));
            }
        }
    }

    @Test
    void allElseIsPassedOver() {
        String json =
                """
                {"kind":"Pod","metadata":{"name":"a","labels":{"app":"web"},"uid":"1"},\
                "spec":{"containers":[{"name":"c"}],"nodeName":"n"},"status":{"phase":"Running"}}\
                """;

        var paths =
                List.of(
                        List.of("metadata", "name"),
                        List.of("metadata", "labels"),
                        List.of("spec", "nodeName"),
                        List.of("status", "reason"));

        assertEquals(
                """
                {"metadata":{"name":"a","labels":{"app":"web"}},\
                "spec":{"nodeName":"n"},"status":{}}\
                """,
                read(json, paths));
    }

    @Test
    void ofPathsThatLeadThroughEachOtherTheLongerCounts() {
        var paths = List.of(List.of("a"), List.of("a", "b"));

        assertEquals("{\"a\":{\"b\":1}}", read("{\"a\":{\"b\":1,\"c\":2}}", paths));
        assertEquals("{\"a\":[1,2]}", read("{\"a\":[1,2]}", paths));
    }

    @Test
    void aPathContinuesInEachElementOfAnArray() {
        assertEquals(
                "{\"a\":[{\"b\":1},{},3]}",
                read("{\"a\":[{\"b\":1,\"c\":2},{\"c\":2},3]}", List.of(List.of("a", "b"))));
    }

    @Test
    void whatIsNoJsonIsRefused() {
        assertThrows(ApiStatusException.class, () -> read("{\"a\":1", List.of(List.of("b"))));
    }
}
