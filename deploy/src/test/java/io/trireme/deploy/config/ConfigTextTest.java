package io.trireme.deploy.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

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
}
