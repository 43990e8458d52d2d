package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.api.status.ApiStatusException;

import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A syntax error names its position, and does not repeat the input, which may be a secret. */
final class SyntaxErrorsTest {
    private static void assertRejected(String start, Executable parse) {
        var status = assertThrows(ApiStatusException.class, parse).status();

        assertEquals(400, status.code());
        assertTrue(status.message().startsWith(start), status::message);
        assertFalse(status.message().matches("(?s).*(hunter|Feature|Source).*"), status::message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hunter2}",
                "nullhunter2}",
                "\"hunter2",
                "\"hunter2\"",
                "\"hunter2\"]",
                "\"hunter2\u00e9 \"}",
                "NaN}",
                "/* hunter2 */ 1}",
                "+1}",
                "1} hunter2",
                "1} \"hunter2\""
            })
    void json(String value) {
        byte[] text = ("{\"password\":\n" + value).getBytes(ISO_8859_1);

        assertRejected("line 2, column ", () -> Json.parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hunter2: a: b",
                "'hunter2",
                "[hunter2",
                "*hunter2",
                "@hunter2",
                "!hunter2!a b",
                "!!int hunter2",
                "\"\\Uhunter22\"",
                "|hunter2",
                "&hunter2 [*hunter2]"
            })
    void yaml(String value) {
        byte[] text = ("user: a\npassword: " + value).getBytes(ISO_8859_1);

        assertRejected("yaml: line 2", () -> YamlTrees.parse(text));
    }
}
