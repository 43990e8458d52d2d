package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

final class IndentedJsonTest {
    private static final String COMPACT =
            "{\"a\":{},\"b\":[],\"c\":[{\"d\":-1.5e3},[[]],true,null],"
                    + "\"e\":\"{[,:]} \\\" \\\\\",\"f\":{\"g\":\"\"}}\n";

    private static final String INDENTED =
            """
            {
              "a": {},
              "b": [],
              "c": [
                {
                  "d": -1.5e3
                },
                [
                  []
                ],
                true,
                null
              ],
              "e": "{[,:]} \\" \\\\",
              "f": {
                "g": ""
              }
            }\
            """;

    private static String indented(String json) {
        return new String(IndentedJson.of(json.getBytes(UTF_8)), UTF_8);
    }

    @Test
    void everyFieldAndElementHasALine() {
        assertEquals(INDENTED, indented(COMPACT));
    }

    @Test
    void whatIsLaidOutAlreadyStaysSo() {
        assertEquals(INDENTED, indented(INDENTED));
    }

    @Test
    void piecesMayEndBetweenAnyTwoCharacters() {
        byte[] json = COMPACT.getBytes(UTF_8);
        for (int cut = 0; cut <= json.length; cut++) {
            var out = new ByteArrayOutputStream();
            var layout = new IndentedJson(out);
            layout.append(json, cut);
            byte[] rest = Arrays.copyOfRange(json, cut, json.length);
            layout.append(rest, rest.length);
            assertEquals(INDENTED, out.toString(UTF_8));
        }
    }

    @Test
    void anEscapedLetterDoesNotEscapeTheClosingQuote() {
        assertEquals("[\n  \"a\\nb\",\n  1\n]", indented("[\"a\\nb\",1]"));
    }

    /** As Go's encoder does unless it is told not to. */
    @Test
    void charactersOfHtmlAndLineSeparatorsAreEscaped() {
        assertEquals(
                "\"\\u003ca href\\u003e \\u0026 \\u2028\\u2029 \u2027 \u00e2\"",
                indented("\"<a href> & \u2028\u2029 \u2027 \u00e2\""));
    }

    @Test
    void deeplyNestedValueStaysInProportion() {
        byte[] json =
                ("[".repeat(490) + "0" + ",0".repeat(700_000) + "]".repeat(490)).getBytes(UTF_8);

        byte[] indented = IndentedJson.of(json);

        assertTrue(indented.length < 10 * json.length, () -> indented.length + " bytes");
        assertEquals(Json.parse(json), Json.parse(indented));
    }
}
