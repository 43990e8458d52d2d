package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

final class MarkdownLinksTest {
    @Test
    void everyRelativeLinkAndAnchorExists() throws IOException {
        assertEquals(List.of(), brokenLinks(MarkdownPage.REPOSITORY));
    }

    @Test
    void missingFilesAndAnchorsAreFound(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("b.md"), "# A `pod`'s life\n## Twice\n## Twice\n");
        Files.writeString(
                directory.resolve("a.md"),
                """
                # Top
                [good](b.md#a-pods-life) [good](b.md#twice-1) [good](#top) [URL](https://example.org)
                `[code](ignored.md)` [bad](c.md) [bad](b.md#top)
                ```
                # Comment
                ```
                [bad]: #comment
                """);

        assertEquals(
                List.of("a.md: c.md", "a.md: b.md#top", "a.md: #comment"), brokenLinks(directory));
    }

    private static List<String> brokenLinks(Path directory) throws IOException {
        var pages = MarkdownPage.below(directory);
        assertFalse(pages.isEmpty());
        var broken = new ArrayList<String>();
        for (var page : pages) {
            for (String link : page.relativeLinks()) {
                if (!exists(page, link)) {
                    broken.add(directory.relativize(page.file()) + ": " + link);
                }
            }
        }
        return broken;
    }

    private static boolean exists(MarkdownPage from, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? from.file() : from.file().resolveSibling(parts[0]);
        if (parts.length == 1 || !target.toString().endsWith(".md")) {
            return Files.exists(target);
        }
        return Files.exists(target) && MarkdownPage.read(target).anchors().contains(parts[1]);
    }
}
