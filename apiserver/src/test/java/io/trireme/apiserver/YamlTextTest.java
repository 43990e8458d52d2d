package io.trireme.apiserver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.YamlTrees;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import tools.jackson.databind.JsonNode;

import java.util.List;

final class YamlTextTest {
    private static JsonNode tree(String json) {
        return Json.parse(json.getBytes(UTF_8));
    }

    @Test
    void ordinaryTreeIsIndentedAndQuotedAsInKubernetes() {
        JsonNode tree =
                tree(
                        """
                        {"z": [1, 2.5, true, null, {}, []], "a": {"no": "1", "t": "x\\ny\\n", "c": "a: b", "e": ""}}\
                        """);

        assertEquals(
                """
                a:
                  c: 'a: b'
                  e: ""
                  "no": "1"
                  t: |
                    x
                    y
                z:
                - 1
                - 2.5
                - true
                - null
                - {}
                - []
                """,
                new String(YamlText.write(tree), UTF_8));
    }

    static List<String> valuesWithManyLines() {
        return List.of(
                "[0" + ",0".repeat(20_000) + "]",
                '"' + "a\\n".repeat(20_000) + '"',
                '"' + "a ".repeat(20_000) + "a\"",
                "[0" + ",{\"\\n\":0}".repeat(5_000) + "]");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("valuesWithManyLines")
    void deeplyNestedItemOfAListStaysInProportion(String value) {
        String json = "[" + "{\"a\":".repeat(450) + value + "}".repeat(450) + "]";

        byte[] yaml = YamlText.write(tree(json));

        assertTrue(yaml.length < 3 * json.length(), () -> yaml.length + " bytes");
        assertTrue(new String(yaml, UTF_8).startsWith("- {"));
        assertEquals(tree(json), YamlTrees.parse(yaml).value());
    }
}
