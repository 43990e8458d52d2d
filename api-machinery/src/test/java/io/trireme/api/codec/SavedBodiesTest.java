package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.status.ApiStatusException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.Charset;

/** Request bodies as editors save them are accepted or rejected as Kubernetes does. */
final class SavedBodiesTest {
    private static String yaml(String text) {
        return YamlTrees.parse(text.getBytes(UTF_8)).value().toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void yamlWithAByteOrderMarkIsRead(String charset) {
        byte[] body = "\ufeffa: é\r\nb: |\r\n  1\r\n  2\r\n".getBytes(Charset.forName(charset));

        assertEquals("{\"a\":\"é\",\"b\":\"1\\n2\\n\"}", YamlTrees.parse(body).value().toString());
    }

    @Test
    void yamlInUtf16WithoutAMarkIsRejected() {
        assertThrows(ApiStatusException.class, () -> YamlTrees.parse("a: b".getBytes(UTF_16LE)));
    }

    @Test
    void tabsSeparateTokens() {
        assertEquals(
                "{\"a\":\"b\",\"c\":{\"d\":\"e\"},\"f\":[1,2]}",
                yaml("a:\tb\t\nc:\t# note\n  d: \t'e'\t# note\nf:\t[1,\t2]\n"));
        assertEquals("{\"a\":[1]}", yaml("{\n\t\"a\": [\n\t\t1\n\t]\n}\n"));
    }

    @Test
    void tabsInValuesStay() {
        assertEquals(
                "{\"😀\":\"x\\ty\",\"b\":\"x:\\ty\",\"c\":\"all:\\tx\\n\\tcc\\t\\n\"}",
                yaml("😀:\tx\ty\nb:\t\"x:\ty\"\nc:\t|\t# Makefile\n  all:\tx\n  \tcc\t\n"));
    }

    @Test
    void tabAsIndentationIsRejected() {
        var rejected = assertThrows(ApiStatusException.class, () -> yaml("a:\n\tb:\tc\n"));

        assertTrue(
                rejected.getMessage().startsWith("yaml: line 2, column 1: "), rejected::getMessage);
    }

    @Test
    void anyBlanksIndentInsideBracesAndBrackets() {
        assertEquals(
                "{\"a\":[1,\"x\\ty\"]}",
                yaml("{\n\t \"a\": [\n \t \t1,\n\t \"x\ty\"\n\t ]\n\t }\n"));
        assertEquals("{\"a\":\"{\\n\\t b}\\n\"}", yaml("a: |\n  {\n  \t b}\n"));
    }
}
