package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

final class MarkdownLinksTest {
    /** Scripts often have no extension. */
    private static final Pattern SOURCE_NAME =
            Pattern.compile("[^.]+|.*\\.(java|js|html|sh|yaml|xml|service|timer|path|spec)");

    private static final Pattern MANUAL_PATH = Pattern.compile("docs/[\\w/-]+\\.md(#[\\w-]+)?");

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

    @Test
    void everyPageThatSourcesNameExists() throws IOException {
        assertEquals(List.of(), brokenPaths(MarkdownPage.REPOSITORY));
    }

    @Test
    void missingPagesInSourcesAreFound(@TempDir Path directory) throws IOException {
        Path manual = Files.createDirectory(directory.resolve("docs"));
        Files.writeString(manual.resolve("a.md"), "# Top\n");
        Files.writeString(
                directory.resolve("script"),
                "see %1$s/a.md#top, %1$s/a.md#end and %1$s/b.md.".formatted(manual));

        assertLinesMatch(List.of("script: .*/a.md#end", "script: .*/b.md"), brokenPaths(directory));
    }

    private static List<String> brokenPaths(Path directory) throws IOException {
        var broken = new ArrayList<String>();
        for (Path file : MarkdownPage.filesBelow(directory)) {
            // A kubeconfig that root has written into the checkout is not readable.
            if (SOURCE_NAME.matcher(file.getFileName().toString()).matches()
                    && Files.isReadable(file)) {
                var paths = MANUAL_PATH.matcher(Files.readString(file, ISO_8859_1));
                while (paths.find()) {
                    if (!exists(directory.resolve("README.md"), paths.group())) {
                        broken.add(directory.relativize(file) + ": " + paths.group());
                    }
                }
            }
        }
        return broken;
    }

    private static List<String> brokenLinks(Path directory) throws IOException {
        var pages = MarkdownPage.below(directory);
        assertFalse(pages.isEmpty());
        var broken = new ArrayList<String>();
        for (var page : pages) {
            for (String link : page.relativeLinks()) {
                if (!exists(page.file(), link)) {
                    broken.add(directory.relativize(page.file()) + ": " + link);
                }
            }
        }
        return broken;
    }

    private static boolean exists(Path from, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]);
        if (parts.length == 1 || !target.toString().endsWith(".md")) {
            return Files.exists(target);
        }
        return Files.exists(target) && MarkdownPage.read(target).anchors().contains(parts[1]);
    }
}
