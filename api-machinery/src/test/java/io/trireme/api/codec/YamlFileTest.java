package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.status.ApiStatusException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class YamlFileTest {
    private static String read(String file) {
        return YamlTrees.parseFile(file.getBytes(UTF_8)).value().toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a: 1",
                "\uFEFF---\r\na: 1\r\n---\r\n",
                "a: 1\n...\n",
                "a: 1\n---\n# nothing\n---\n",
                "---\n# a header\n---\na: 1\n"
            })
    void emptyDocumentsOfAFileAreSkipped(String file) {
        assertEquals("{\"a\":1}", read(file));
    }

    @Test
    void secondDocumentOfAFileIsRejected() {
        var failure = assertThrows(ApiStatusException.class, () -> read("a: 1\n---\n---\nb: 2\n"));

        assertEquals(
                "yaml: line 3: the file has a second document, but must have only one",
                failure.status().message());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 | a: b: c
                    1 | a: 'open
                    3 | a:;  b: 1; c: 2
                    2 | a: 1;b: *unknown
                    """)
    void errorNamesTheLineThatAnEditorShows(int line, String lines) {
        var failure = assertThrows(ApiStatusException.class, () -> read(lines.replace(';', '\n')));

        assertTrue(
                failure.getMessage().matches("yaml: line " + line + "[,:] .*"),
                failure::getMessage);
    }

    @Test
    void concatenatedJsonFilesAreRejected() {
        assertThrows(ApiStatusException.class, () -> read("{\"a\": 1}\n{\"b\": 2}\n"));
    }

    @Test
    void requestBodyEndsWithItsFirstDocumentAsInKubernetes() {
        byte[] body = "a: 1\n---\nb: 2\n".getBytes(UTF_8);

        assertEquals("{\"a\":1}", YamlTrees.parse(body).value().toString());
    }
}
