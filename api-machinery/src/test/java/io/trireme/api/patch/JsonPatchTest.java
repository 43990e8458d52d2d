package io.trireme.api.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.api.codec.Json;
import io.trireme.api.patch.JsonPatch.Outcome;
import io.trireme.api.status.ApiStatusException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.util.Collections;

/** Why a JSON patch does not apply, in the words that policies and webhooks pass on. */
class JsonPatchTest {
    private static final String OBJECT = "{'spec': {'ports': [80]}}";

    private static JsonNode json(String text) {
        return Json.parse(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static Outcome attempt(String operation) {
        return JsonPatch.attempt(json("[" + operation + "]"), (ObjectNode) json(OBJECT));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiter = '|',
            value = {
                "{'op': 'add', 'path': '/data/by', 'value': 1}"
                        + " | add operation does not apply: doc is missing path: \"/data/by\": missing value",
                "{'op': 'add', 'path': '/spec/ports/7/x', 'value': 1}"
                        + " | add operation does not apply: doc is missing path: \"/spec/ports/7/x\": missing value",
                "{'op': 'add', 'path': '/spec/ports/7', 'value': 1}"
                        + " | error in add for path: '/spec/ports/7': Unable to access invalid index: 7: invalid index referenced",
                "{'op': 'remove', 'path': '/spec/x'}"
                        + " | error in remove for path: '/spec/x': Unable to remove nonexistent key: x: missing value",
                "{'op': 'replace', 'path': '/data/by', 'value': 1}"
                        + " | replace operation does not apply: doc is missing path: /data/by: missing value",
                "{'op': 'move', 'from': '/data/by', 'path': '/x'}"
                        + " | move operation does not apply: doc is missing from path: /data/by: missing value",
                "{'op': 'copy', 'from': '/spec', 'path': '/data/by'}"
                        + " | copy operation does not apply: doc is missing destination path: /data/by: missing value",
                "{'op': 'add'} | add operation failed to decode path: missing value",
                "{'op': 'fold'} | Unexpected kind: fold",
            })
    void operationThatDoesNotFitSaysWhy(String operation, String why) {
        assertEquals(new Outcome.Inapplicable(why), attempt(operation));
    }

    @Test
    void failedTestIsNoMisfit() {
        assertEquals(
                new Outcome.TestFailed("testing value /spec/ports/0 failed: test failed"),
                attempt("{'op': 'test', 'path': '/spec/ports/0', 'value': 81}"));
    }

    @Test
    void patchCannotExhaustTheServer() {
        String doubling = "{'op': 'copy', 'from': '/spec/ports', 'path': '/spec/ports/-'}";
        assertEquals(
                new Outcome.Inapplicable("the copies are larger than 3145728 characters"),
                attempt(times(22, doubling)));

        String test = "{'op': 'test', 'path': '/spec/ports/0', 'value': 80}";
        assertEquals(413, rejection(times(10_001, test)));

        String deeper =
                """
                {'op': 'add', 'path': '/new', 'value': {}},
                {'op': 'move', 'from': '/spec', 'path': '/new/a'},
                {'op': 'move', 'from': '/new', 'path': '/spec'}\
                """;
        assertEquals(400, rejection(times(3000, deeper)));
        assertEquals(
                400,
                rejection(times(3000, deeper) + ", {'op': 'copy', 'from': '/spec', 'path': '/b'}"));
    }

    private static String times(int count, String operation) {
        return String.join(",", Collections.nCopies(count, operation));
    }

    private static int rejection(String operations) {
        return assertThrows(ApiStatusException.class, () -> attempt(operations)).status().code();
    }
}
