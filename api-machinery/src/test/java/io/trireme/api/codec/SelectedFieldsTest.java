package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.status.ApiStatusException;

import org.junit.jupiter.api.Test;

import java.util.List;

final class SelectedFieldsTest {
    private static String read(String json, List<List<String>> paths) {
        return SelectedFields.of(paths).read(json.getBytes(UTF_8)).toString();
    }

    @Test
    void allElseIsPassedOver() {
        String json =
                """
                {"kind":"Pod","metadata":{"name":"a","labels":{"app":"web"},"uid":"1"},\
                "spec":{"containers":[{"name":"c"}],"nodeName":"n"},"status":{"phase":"Running"}}""";

        var paths =
                List.of(
                        List.of("metadata", "name"),
                        List.of("metadata", "labels"),
                        List.of("spec", "nodeName"),
                        List.of("status", "reason"));

        assertEquals(
                """
                {"metadata":{"name":"a","labels":{"app":"web"}},\
                "spec":{"nodeName":"n"},"status":{}}""",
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
