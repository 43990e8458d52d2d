package io.trireme.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class ConfigTextTest {
    private static final ConfigText TEXT =
            new ConfigText(
                    Path.of("server.yaml"),
                    "# ⛵ 🚢\r\nmembers:\r\n  a: 'x:1' # first\r\n  b: y:1\r\n# next\r\nlist: [1, 2]\r\nlast:\tz");

    @Test
    void replacingAValueKeepsCommentsAndLineEnds() {
        assertEquals(
                TEXT.text().replace("'x:1'", "\"[::1]:1\""),
                TEXT.replace(List.of("members", "a"), "[::1]:1").text());
        assertEquals(TEXT, TEXT.replace(List.of("members", "c"), "z:1"));
    }

    @Test
    void removingABlockKeepsTheCommentAfterIt() {
        assertEquals("# ⛵ 🚢\r\n# next\r\nlist: [1, 2]\r\nlast:\tz", TEXT.remove("members").text());
    }

    @Test
    void puttingReplacesOrAppends() {
        assertEquals(
                TEXT.text().replace("[1, 2]", "3") + "\r\nnew: 4\r\n",
                TEXT.put("list", "list: 3").put("new", "new: 4").text());
    }

    private static ConfigText text(String text) {
        return new ConfigText(Path.of("server.yaml"), text);
    }

    @Test
    void editingABlockScalarOrAnEmptyValueKeepsTheNextKey() {
        for (String value : List.of(" >-\n  x", " |\n  x", "")) {
            var text = text("a:" + value + "\nb: 1\n");

            assertEquals("b: 1\n", text.remove("a").text());
            assertEquals("a: y\nb: 1\n", text.put("a", "a: y").text());
        }
    }

    @Test
    void aliasIsRejectedWithItsLine() {
        var e = assertThrows(ConfigException.class, () -> text("a: &x 1\nb: *x\n").entries());

        assertTrue(e.getMessage().contains("*x in line 2"), e.getMessage());
    }

    @Test
    void usersTextStaysOneValue() {
        for (String value :
                List.of(
                        "off",
                        "null",
                        "010",
                        "1:30",
                        "a #b",
                        "[a] #]",
                        "[]\u0085join: true #]",
                        "[::1]:1")) {
            assertEquals('"' + value + '"', ConfigText.value(value));
        }
        for (String value : List.of("64", "true", "16MiB", "10.0.0.1:80", "['*', -a]")) {
            assertEquals(value, ConfigText.value(value));
        }
    }

    @Test
    void readsWhatAServerReads(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(directory.resolve("a.yaml"), "a: ë\n", StandardCharsets.UTF_16);

        assertEquals("a: ë\n", ConfigText.read(file).text());
    }
}
