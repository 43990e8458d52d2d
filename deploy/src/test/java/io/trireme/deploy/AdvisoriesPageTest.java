package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

final class AdvisoriesPageTest {
    private static final Path PAGE =
            MarkdownPage.REPOSITORY.resolve("docs/reference/advisories.md");
    private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|IT))\\.(\\w+)`");

    @Test
    void everyTestThatThePageNamesExists() throws IOException {
        var named = TEST.matcher(Files.readString(PAGE)).results().toList();
        assertFalse(named.isEmpty());
        List<Path> files = MarkdownPage.filesBelow(MarkdownPage.REPOSITORY);

        var missing = new ArrayList<String>();
        for (var test : named) {
            if (!declares(files, test.group(1), test.group(2))) {
                missing.add(test.group());
            }
        }

        assertEquals(List.of(), missing);
    }

    @Test
    void everyRowThatIsSafeOrFixedNamesATest() throws IOException {
        assertEquals(
                List.of(),
                Files.readAllLines(PAGE).stream()
                        .filter(row -> row.matches("\\|.*\\| (safe|fixed) \\|.*"))
                        .filter(row -> !TEST.matcher(row).find())
                        .toList());
    }

    private static boolean declares(List<Path> files, String type, String method)
            throws IOException {
        for (Path file : files) {
            if (file.endsWith(type + ".java")
                    && Files.readString(file).contains("void " + method + "(")) {
                return true;
            }
        }
        return false;
    }
}
