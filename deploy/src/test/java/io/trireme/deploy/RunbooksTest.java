package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Compares the runbooks with the alert rules, and with the problems that the sources create. */
final class RunbooksTest {
    private static final Path RUNBOOKS = MarkdownPage.REPOSITORY.resolve("docs/runbooks");

    /** {@code ArchiveStatus} creates some of its problems through {@code addFailure}. */
    private static final Pattern PROBLEM_ID =
            Pattern.compile(
                    "(?:Problem\\.(?:error|warning)\\(|addFailure\\(\\s*problems,)\\s*\"([^\"]+)\"");

    private static final Pattern ANNOTATION =
            Pattern.compile("runbook: /opt/trireme/docs/runbooks/(\\S+)#(\\S+)");

    @Test
    void everyProblemHasARunbook() throws IOException {
        var ids = new TreeSet<String>();
        for (Path file : MarkdownPage.filesBelow(MarkdownPage.REPOSITORY)) {
            if (file.toString()
                    .matches(
                            ".*/src/main/java/io/trireme/(config|protection|operations|server|machine|deploy)/.*")) {
                PROBLEM_ID
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(id -> ids.add(id.group(1)));
            }
        }

        assertEquals(ids, runbooks("status.md").keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"prometheus-alerts.yaml", "prometheus-node-alerts.yaml"})
    void everyAlertLinksToARunbookThatNamesIt(String file) throws IOException {
        String index = Files.readString(RUNBOOKS.resolve("alerts.md"));
        for (var rule : sections(Path.of("three-nodes", file), "- alert: ").entrySet()) {
            String alert = rule.getKey();
            var link = ANNOTATION.matcher(rule.getValue());

            assertTrue(link.find(), alert + " has no runbook annotation");
            assertTrue(
                    runbooks(link.group(1)).getOrDefault(link.group(2), "").contains(alert),
                    link.group() + " does not name " + alert);
            String page = link.group(1).replace(".md", "");
            assertTrue(
                    Pattern.compile(
                                    "runbook_url: .*/runbooks/%s(\\.md)?#%s'?\n"
                                            .formatted(page, link.group(2)))
                            .matcher(rule.getValue() + "\n")
                            .find(),
                    alert + " has no runbook_url that leads to " + link.group());
            assertTrue(index.contains(alert), "alerts.md does not name " + alert);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"alerts.md", "status.md"})
    void everyRunbookIsComplete(String page) throws IOException {
        for (var runbook : runbooks(page).entrySet()) {
            for (String part : List.of("**Impact:**", "**Check:**", "**Fix:**")) {
                assertTrue(runbook.getValue().contains(part), runbook.getKey() + " lacks " + part);
            }
        }
    }

    /** The runbooks of a page, by their anchors. */
    private static Map<String, String> runbooks(String page) throws IOException {
        var runbooks = new TreeMap<String, String>();
        sections(RUNBOOKS.resolve(page), "\n### ")
                .forEach((heading, text) -> runbooks.put(heading.toLowerCase(Locale.ROOT), text));
        return runbooks;
    }

    /** The text after each marker, by its first line. */
    private static Map<String, String> sections(Path file, String marker) throws IOException {
        var sections = new TreeMap<String, String>();
        Pattern.compile(marker, Pattern.LITERAL)
                .splitAsStream(Files.readString(file))
                .skip(1)
                .forEach(text -> sections.put(text.lines().findFirst().orElseThrow(), text));
        assertFalse(sections.isEmpty(), file.toString());
        return sections;
    }
}
