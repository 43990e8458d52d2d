package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.io.KubeconfigContext;
import io.trireme.api.status.ApiStatusException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** In these documents, ~ stands for a no-break space. */
final class StrayBlanksTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a:\n\tb: c",
                "a:\r\n  \tb: c\r\n",
                "a:\n~~b: c",
                "a:\n  b:~c",
                "a:\n  -~b",
                "a: b\nc:~d\ne: f",
                "a:\n- b:~c",
                "a: b\n\tc: d",
                "a:\n  b: \"c\"~\nd: e",
                "a:\n  b: [c]~# d",
                "a:\n  \"b\":~c",
                "a:\n\t# b\n  c: d",
                "a:\n\t\n  c: d",
                "a:\n-\tb"
            })
    void characterAndLineAreNamed(String document) {
        String text = document.replace('~', '\u00a0');
        String expected =
                "line 2: YAML does not take a " + (text.contains("\t") ? "tab" : "no-break space");

        var manifest =
                assertThrows(
                        ApiStatusException.class, () -> YamlTrees.parseAll(text, (_, _) -> {}));
        var config =
                assertThrows(
                        IllegalArgumentException.class,
                        () -> ConfigNode.tree(text.getBytes(UTF_8)));

        assertTrue(manifest.getMessage().startsWith(expected), manifest::getMessage);
        assertTrue(config.getMessage().startsWith(expected), config::getMessage);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a: |\n  all:\n  \tmake\n  ~b\nc: d",
                "a: |\n  b:~c",
                "a: \"b\n  ~c\"",
                "a: Note:~b",
                "a: b\n  Note:~c",
                "#~a\nb: c",
                "{\n\t\"a\": 1\n}"
            })
    void valuesAndCommentsMayHaveThem(String document) {
        assertEquals(1, YamlTrees.parseAll(document.replace('~', '\u00a0'), (_, _) -> {}).size());
    }

    @Test
    void anotherErrorIsNotBlamedOnThem() {
        assertEquals(Optional.empty(), StrayBlanks.find("a: b\u00a0c\nd: e: f\n"));
    }

    @Test
    void kubeconfigIsChecked(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("config"), "\uFEFFclusters:\r\n\t- name: a\r\n");

        var thrown =
                assertThrows(IllegalArgumentException.class, () -> KubeconfigContext.read(file));

        assertTrue(
                thrown.getMessage().contains("line 2: YAML does not take a tab"),
                thrown::getMessage);
    }
}
