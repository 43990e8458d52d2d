package io.trireme.common.pem;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.US_ASCII;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

final class PemBlockTest {
    private static final String BEGIN = "-----BEGIN A-----\n";
    private static final String END = "\n-----END A-----\n";

    private static List<String> blocks(String text) {
        return PemBlock.wellFormed(text.getBytes(US_ASCII)).stream()
                .map(block ->
                        (block.hasHeaders() ? "headers, " : "") + new String(block.der(), US_ASCII))
                .toList();
    }

    /** A pattern that backtracks needs from many minutes to hours for each of these. */
    @ParameterizedTest
    @ValueSource(strings = {" ", ":", "-----BEGIN B-----"})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void largeRepetitiveTextIsSkipped(String part) {
        String filler = part.repeat((1 << 20) / part.length());

        assertEquals(
                List.of("hay"), blocks(filler + BEGIN + filler + "!" + END + BEGIN + "aGF5" + END));
    }

    @Test
    void headersEndAtABlankLine() {
        assertEquals(List.of("headers, hay"), blocks(BEGIN + "A: b\r\nC: d\r\n\r\naGF5" + END));
    }

    @Test
    void blockWithoutAnEndDoesNotHideTheNext() {
        assertEquals(List.of("hay"), blocks(BEGIN + "AAAA\n" + BEGIN + "aGF5" + END + END));
    }
}
