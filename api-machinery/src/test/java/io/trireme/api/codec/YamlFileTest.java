package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;

import io.trireme.api.status.ApiStatusException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.management.ManagementFactory;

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

    /** The time of a single parse says little on a busy machine, but its allocations are exact. */
    @ParameterizedTest
    @ValueSource(strings = {"a: %s", "a: '%s'", "a: |\n  %s", "#%s\na: b", "a:\t%s"})
    void longLineIsNotCopiedAgainAndAgain(String form) {
        byte[] body = form.formatted("x".repeat(1 << 20)).getBytes(UTF_8);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertTrue(YamlTrees.parse(body).value().has("a"));

        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < 200L * body.length, allocated + " bytes");
    }

    @Test
    void manyValuesInDeepBracketsAreRejected() {
        String form = "[".repeat(400) + "%s" + "]".repeat(400);
        assertEquals(form.formatted("1,2"), read(form.formatted("1, 2")));

        var failure =
                assertThrows(
                        ApiStatusException.class, () -> read(form.formatted("1,".repeat(70_000))));

        assertEquals(
                "yaml: line 1: too many values are nested deeply in braces and brackets",
                failure.status().message());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void eachKindOfLineBreakCountsOnceAndACharacterIsOneColumn(String lineBreak) {
        String file = String.join(lineBreak, "a: 1", "b: 2", "\uD83D\uDE00: b: c");

        var failure = assertThrows(ApiStatusException.class, () -> read(file));

        assertTrue(failure.getMessage().startsWith("yaml: line 3, column 5"), failure::getMessage);
    }
}
