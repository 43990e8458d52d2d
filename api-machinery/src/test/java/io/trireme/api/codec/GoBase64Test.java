package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import tools.jackson.core.JsonParser;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.function.Function;

final class GoBase64Test {
    @Test
    void stringInJsonGivesTheSameOutcomeAsItsText() {
        for (String text :
                List.of(
                        "",
                        "YWJj",
                        "YQ==",
                        "YWI=",
                        "YQ=",
                        "Y===",
                        "====",
                        "YQ==YWJj",
                        "YWJj\\nYQ==",
                        "YW\\/j",
                        "YWé")) {
            byte[] json = ("{\"k\": \"" + text + "\"}").getBytes(UTF_8);
            assertEquals(
                    outcome(json, parser -> GoBase64.canonical(parser.getString())),
                    outcome(json, parser -> GoBase64.canonical(parser, json)));
        }
    }

    private static String outcome(byte[] json, Function<JsonParser, String> reader) {
        try (var parser = JsonMapper.shared().createParser(json)) {
            parser.nextToken();
            parser.nextName();
            parser.nextToken();
            return reader.apply(parser) + parser.nextToken();
        } catch (Unreadable e) {
            return e.getMessage();
        }
    }

    @Test
    void canonicalTextIsNotCopied() {
        for (String text : List.of("", "YQ==", "YWI=", "+/9z")) {
            assertSame(text, GoBase64.canonical(text));
        }
    }

    @Test
    void lineEndsAreDropped() {
        assertEquals("YWJjYQ==", GoBase64.canonical("YWJj\r\nYQ=\n=\n"));
    }

    @Test
    void wrongPaddingAndOtherCharactersAreRejected() {
        for (String text : List.of("====", "Y===", "YQ=a", "YQ=", "YQ", "==", "YW-_", "YWJé")) {
            assertThrows(Unreadable.class, () -> GoBase64.canonical(text), text);
        }
    }
}
