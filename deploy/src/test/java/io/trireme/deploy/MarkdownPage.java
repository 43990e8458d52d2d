package io.trireme.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** A Markdown file, read as GitHub renders its links and headings. */
record MarkdownPage(Path file, String text) {
    static final Path REPOSITORY = Path.of("..");

    private static final Pattern FENCED_CODE = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern INLINE_CODE = Pattern.compile("`[^`\n]*`");
    private static final Pattern LINK =
            Pattern.compile("(?m)]\\(([^)\\s]+)[^)]*\\)|^\\[[^]]+]: +(\\S+)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.*)$");

    static MarkdownPage read(Path file) throws IOException {
        return new MarkdownPage(file, Files.readString(file));
    }

    static List<MarkdownPage> below(Path directory) throws IOException {
        var pages = new ArrayList<MarkdownPage>();
        for (Path file : filesBelow(directory)) {
            if (file.toString().endsWith(".md")) {
                pages.add(read(file));
            }
        }
        return pages;
    }

    /** The files below a directory, without hidden directories, build output and npm packages. */
    static List<Path> filesBelow(Path directory) throws IOException {
        List<Path> entries;
        try (var listing = Files.list(directory)) {
            entries = listing.sorted().toList();
        }
        var files = new ArrayList<Path>();
        for (Path entry : entries) {
            String name = entry.getFileName().toString();
            if (Files.isRegularFile(entry)) {
                files.add(entry);
            } else if (Files.isDirectory(entry)
                    && !name.startsWith(".")
                    && !name.equals("target")
                    && !name.equals("node_modules")) {
                files.addAll(filesBelow(entry));
            }
        }
        return files;
    }

    /** The link targets that are not URLs. */
    List<String> relativeLinks() {
        return LINK.matcher(INLINE_CODE.matcher(prose()).replaceAll(""))
                .results()
                .map(link -> link.group(1) != null ? link.group(1) : link.group(2))
                .filter(target -> !target.matches("[a-z]+:.*"))
                .toList();
    }

    /** One anchor for each heading. A repeated heading gets the suffix -1, -2 and so on. */
    Set<String> anchors() {
        var anchors = new HashSet<String>();
        for (var heading : HEADING.matcher(prose()).results().toList()) {
            String base =
                    heading.group(1)
                            .strip()
                            .toLowerCase(Locale.ROOT)
                            .replaceAll("[^\\p{L}\\p{N} _-]", "")
                            .replace(' ', '-');
            String anchor = base;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = base + "-" + repeat;
            }
        }
        return anchors;
    }

    private String prose() {
        return FENCED_CODE.matcher(text).replaceAll("");
    }
}
