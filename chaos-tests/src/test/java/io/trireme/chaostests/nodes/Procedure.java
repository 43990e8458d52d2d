package io.trireme.chaostests.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.cluster.Result;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Types the commands of one section of a page of the manual, in the page's order. */
final class Procedure {
    private static final Path RECOVERY = Path.of("../docs/runbooks/recovery.md");
    private static final String PRINTED_JOIN = "trireme join …";

    /** The commands that would ask on a terminal. */
    private static final Pattern ASKING =
            Pattern.compile(
                    "trireme (recover|secrets rotate-recovery-key|certificates rotate-ca)\\b.*");

    /** A root shell on each machine. */
    interface Shell {
        Result type(String machine, String commandLine) throws IOException, InterruptedException;
    }

    private final Shell shell;
    private final Deque<String> lines;
    private final Map<String, String> values;
    private final List<String> joins = new ArrayList<>();

    /**
     * @param values for the section's placeholders
     */
    Procedure(Shell shell, String heading, Map<String, String> values) throws IOException {
        this(shell, RECOVERY, heading, values);
    }

    Procedure(Shell shell, Path page, String heading, Map<String, String> values)
            throws IOException {
        this.shell = shell;
        this.values = values;
        this.lines =
                Files.readAllLines(page).stream()
                        .dropWhile(line -> !line.endsWith("## " + heading))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("#"))
                        .filter(line -> line.startsWith("    "))
                        .map(String::strip)
                        .collect(Collectors.toCollection(ArrayDeque::new));
    }

    /** Types the commands below the next comment, which must name this place, on each machine. */
    Procedure on(String place, String... machines) throws IOException, InterruptedException {
        assertEquals("# On " + place + ":", lines.poll());
        var commands = new ArrayList<String>();
        while (!lines.isEmpty() && !lines.getFirst().startsWith("#")) {
            commands.add(lines.removeFirst());
        }
        for (String machine : machines) {
            for (String command : commands) {
                System.out.printf("%tT %s# %s%n", System.currentTimeMillis(), machine, command);
                long start = System.nanoTime();
                Result result = shell.type(machine, complete(command, machine)).requireSuccess();
                System.out.printf(
                        "%s%s(%.0f s)%n",
                        result.err(), result.out(), (System.nanoTime() - start) / 1e9);
                joins.addAll(joinLines(result.out()));
            }
        }
        return this;
    }

    void requireFinished() {
        assertEquals(List.of(), List.copyOf(lines), "the page has further steps");
    }

    static List<String> joinLines(String printed) {
        return printed.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("trireme join "))
                .toList();
    }

    private String complete(String command, String machine) {
        String typed = command;
        for (var value : values.entrySet()) {
            typed = typed.replace(value.getKey(), value.getValue());
        }
        if (typed.startsWith(PRINTED_JOIN)) {
            String options = typed.substring(PRINTED_JOIN.length()).replace(" --worker", "");
            typed =
                    joins.stream()
                                    .filter(line ->
                                            line.contains("--worker")
                                                    == command.contains("--worker"))
                                    .filter(line ->
                                            !line.contains(" --name ") || line.contains(machine))
                                    .findFirst()
                                    .orElseThrow(() ->
                                            new AssertionError(
                                                    "no join line for " + machine + " in " + joins))
                            + options;
        }
        if (typed.matches("trireme (init|join) .*")
                && !typed.matches(".*--(no-agent|eviction-hard).*")) {
            return typed + InstallIT.NO_EVICTION;
        }
        return ASKING.matcher(typed).matches() ? typed + " --yes" : typed;
    }
}
