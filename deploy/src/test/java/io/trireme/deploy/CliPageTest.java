package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.deploy.manual.Commands;
import io.trireme.deploy.manual.Examples;
import io.trireme.deploy.manual.Overview;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Generates docs/reference/cli.md from the commands, and parses the commands that any page shows.
 */
final class CliPageTest {
    private static final Path PAGE = Path.of("../docs/reference/cli.md");
    private static final String MARKER = "<!-- The rest is written by CliPageTest. -->\n";
    private static final int SHARED_BY_MIN = 5;
    private static final String REWRITE =
            "mvn -q -Dquick -pl deploy -am test -Dtest=CliPageTest -Dgolden.rewrite"
                    + " -Dsurefire.failIfNoSpecifiedTests=false";

    /** A command in an indented code block, up to a comment or an operator of the shell. */
    private static final Pattern EXAMPLE =
            Pattern.compile(
                    "(?m)^ {4}(?: *(?:\\$ )?(?:sudo )?|[^#`\n]*?\\./)trireme ([^#|>&;)\n]+)");

    private static final Pattern TYPED = Pattern.compile("\"([a-z][a-z -]* --[^\"\n]*)\"");

    /** The launcher script runs these itself. */
    private static final Set<String> SCRIPT_COMMANDS = Set.of("build", "package", "test");

    @Test
    void pageShowsEveryCommandAndOption() throws IOException {
        String page = Files.readString(PAGE);
        String expected = page.substring(0, page.indexOf(MARKER)) + MARKER + reference();
        if (System.getProperty("golden.rewrite") != null) {
            Files.writeString(PAGE, expected);
        }

        assertTrue(
                Files.readString(PAGE).equals(expected),
                "docs/reference/cli.md is out of date; regenerate it with: " + REWRITE);
    }

    @Test
    void everyExampleInTheManualParses() throws IOException {
        CommandLine root = Trireme.commandLine();
        var parsed = new ArrayList<String>();
        var rejected = new ArrayList<String>();
        for (var page : MarkdownPage.below(MarkdownPage.REPOSITORY)) {
            for (var match : EXAMPLE.matcher(page.text().replace("\\\n", " ")).results().toList()) {
                String example = match.group(1).strip();
                String[] arguments = example.split(" +", -1);
                if (SCRIPT_COMMANDS.contains(arguments[0])) {
                    continue;
                }
                try {
                    root.parseArgs(arguments);
                    parsed.add(example);
                } catch (ParameterException e) {
                    rejected.add(page.file() + ": " + example + ": " + e.getMessage());
                }
            }
        }

        assertEquals(List.of(), rejected);
        assertFalse(parsed.isEmpty());
    }

    /** Only the nightly tests run most of these commands. */
    @Test
    void everyOptionThatChaosTypesExists() throws IOException {
        var unknown = new TreeSet<String>();
        var known = new TreeSet<String>();
        CommandLine root = Trireme.commandLine();
        for (Path file :
                MarkdownPage.filesBelow(MarkdownPage.REPOSITORY.resolve("chaos/src/main/java"))) {
            for (var match : TYPED.matcher(Files.readString(file)).results().toList()) {
                CommandLine command = root;
                for (String word : match.group(1).split("[ =]", -1)) {
                    command = command.getSubcommands().getOrDefault(word, command);
                    if (command.getParent() != null && word.startsWith("--")) {
                        (command.getCommandSpec().findOption(word) == null ? unknown : known)
                                .add(command.getCommandName() + " " + word);
                    }
                }
            }
        }

        assertEquals(Set.of(), unknown);
        assertTrue(known.contains("undelete --timeout"), known::toString);
    }

    /** Options that many commands have in common stand once, before the commands. */
    private static String reference() {
        CommandSpec root = Trireme.commandLine().getCommandSpec();
        List<CommandSpec> commands =
                Overview.groups().stream().flatMap(group -> Commands.in(group, root)).toList();
        List<String> rows =
                commands.stream().flatMap(CliPageTest::arguments).map(CliPageTest::row).toList();
        List<String> shared = shared(rows);
        var page = new StringBuilder("\n## Shared options\n").append(table(shared));
        for (var group : Overview.groups()) {
            page.append("\n## ").append(group.task()).append('\n');
            Commands.in(group, root).forEach(command -> page.append(section(command, shared)));
        }
        return page.toString();
    }

    /**
     * Of the rows for one option, only the most frequent is shared, so that its name identifies it.
     */
    private static List<String> shared(List<String> rows) {
        Comparator<String> byUses =
                Comparator.comparingInt(row -> Collections.frequency(rows, row));
        var byOption = new TreeMap<String, String>();
        for (String row : rows) {
            if (Collections.frequency(rows, row) >= SHARED_BY_MIN) {
                byOption.merge(row.split("`", 3)[1], row, BinaryOperator.maxBy(byUses));
            }
        }
        return List.copyOf(byOption.values());
    }

    private static String section(CommandSpec command, List<String> shared) {
        var ownRows = new ArrayList<String>();
        var sharedOptions = new ArrayList<String>();
        for (ArgSpec argument : arguments(command).toList()) {
            if (shared.contains(row(argument))) {
                sharedOptions.add("`" + usage(argument) + "`");
            } else {
                ownRows.add(row(argument));
            }
        }
        return "\n### %s\n\n%s\n%s%s%s"
                .formatted(
                        command.qualifiedName(),
                        text(command.usageMessage().description()),
                        examples(command),
                        table(ownRows),
                        sharedOptions.isEmpty()
                                ? ""
                                : "\nShared options: " + String.join(", ", sharedOptions) + ".\n");
    }

    private static String examples(CommandSpec command) {
        return Commands.children(command).isEmpty()
                ? "\n" + Examples.of(command).replaceAll("(?m)^.", "    $0") + "\n"
                : "";
    }

    private static Stream<ArgSpec> arguments(CommandSpec command) {
        var options =
                command.options().stream().filter(one -> !one.usageHelp() && !one.versionHelp());
        return Stream.<ArgSpec>concat(command.positionalParameters().stream(), options)
                .filter(argument -> !argument.hidden());
    }

    private static String table(List<String> rows) {
        return rows.isEmpty()
                ? ""
                : "\n| argument | meaning |\n|---|---|\n" + String.join("", rows);
    }

    private static String row(ArgSpec argument) {
        return "| `%s`%s | %s |\n"
                .formatted(
                        usage(argument).replace("|", "\\|"),
                        argument.required() ? " (required)" : "",
                        text(argument.description()));
    }

    private static String usage(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            String names = String.join(", ", option.names());
            return option.arity().max() == 0 ? names : names + " " + option.paramLabel();
        }
        return argument.paramLabel();
    }

    private static String text(String[] lines) {
        return String.join(" ", lines)
                .replace("%n", " ")
                .replaceAll("\\s+", " ")
                .replace("|", "\\|")
                // Not inside a code span, where an odd number of backticks follows.
                .replaceAll("<(?=([^`]*`[^`]*`)*[^`]*$)", "&lt;")
                .strip();
    }
}
