package io.trireme.common.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.util.HexFormat;

final class TextFilesTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkNamesTheEncoding(String charset) throws IOException {
        byte[] saved = "\ufeffzoë 😀\r\n".getBytes(Charset.forName(charset));

        assertEquals("zoë 😀\r\n", TextFiles.decode(saved, "f"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "ë", "zoë"})
    void textWithoutAMarkIsUtf8(String text) throws IOException {
        assertEquals(text, TextFiles.decode(text.getBytes(UTF_8), "f"));
    }

    /** Latin-1, truncated UTF-8, truncated UTF-16, and UTF-16 without a mark. */
    @ParameterizedTest
    @CsvSource({
        "7a6feb0a, is not valid UTF-8 or UTF-16",
        "7a6fc3, is not valid UTF-8 or UTF-16",
        "fffe610062, is not valid UTF-8 or UTF-16",
        "61006200, has NUL characters"
    })
    void otherBytesAreRejected(String hex, String problem) {
        byte[] bytes = HexFormat.of().parseHex(hex);

        var thrown = assertThrows(IOException.class, () -> TextFiles.decode(bytes, "f"));

        assertEquals("f " + problem + "; save it as UTF-8", thrown.getMessage());
    }
}
