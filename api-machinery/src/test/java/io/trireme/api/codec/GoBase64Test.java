package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.util.List;

final class GoBase64Test {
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
