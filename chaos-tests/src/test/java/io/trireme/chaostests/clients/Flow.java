package io.trireme.chaostests.clients;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What somebody types who follows a page of documentation, and what must be printed. A text file
 * holds it; the README of this module explains its form.
 *
 * @param files what the commands find in their folder
 * @param clearing the steps that follow once the cluster was left alone with what the others made
 */
record Flow(List<ManifestFile> files, List<Step> steps, List<Step> clearing) {
    private static final String FILE = "--- file ";
    private static final String FILE_END = "--- end";
    private static final String LEFT_ALONE = "--- left alone";
    private static final String COMMAND = "$ ";
    private static final String COMMENT = "#";
    private static final String EXIT = "exit ";
    private static final String ANYTHING = "…";

    Flow {
        files = List.copyOf(files);
        steps = List.copyOf(steps);
        clearing = List.copyOf(clearing);
    }

    /** A file that the flow's commands name. */
    record ManifestFile(String name, String text) {}

    /**
     * A command and its end.
     *
     * @param line where it stands, from 1
     * @param printed on standard output and standard error, with {@code …} for what may differ
     */
    record Step(int line, String command, List<String> printed, int exit) {
        private static final Pattern QUESTION = Pattern.compile("kubectl (get|describe) ");

        Step {
            printed = List.copyOf(printed);
        }

        /** It changes nothing, so it may be asked until the cluster has come to the answer. */
        boolean isQuestion() {
            return QUESTION.matcher(command).lookingAt();
        }

        /** Whether this is what had to be printed; both are compared {@link Workspace#masked}. */
        boolean allows(String text) {
            String wanted = Workspace.masked(String.join("\n", printed));
            String regex =
                    wanted.isEmpty() ? "" : wanted.lines().map(Step::regex).collect(joining());
            String actual = Workspace.masked(text);
            return Pattern.matches(regex, actual.isEmpty() ? "" : actual + "\n");
        }

        private static String regex(String line) {
            if (line.equals(ANYTHING)) {
                return "(?:.*\n)*?";
            }
            return Pattern.compile(ANYTHING)
                    .splitAsStream(line + "\n")
                    .map(Pattern::quote)
                    .collect(joining(".*"));
        }
    }

    /**
     * Reads a flow.
     *
     * @param namespace takes the place of {@code NAMESPACE} in all of it
     * @throws IllegalArgumentException if a line is nothing that a flow has
     */
    static Flow read(Path file, String namespace) throws IOException {
        return parse(Files.readString(file).replace("NAMESPACE", namespace));
    }

    static Flow parse(String text) {
        return new Parser(text.lines().toList()).parse();
    }

    private static final class Parser {
        private final List<String> lines;
        private final List<ManifestFile> files = new ArrayList<>();
        private final List<Step> steps = new ArrayList<>();
        private final List<Step> clearing = new ArrayList<>();

        /** The line to read, from 0. */
        private int next;

        Parser(List<String> lines) {
            this.lines = lines;
        }

        Flow parse() {
            var part = steps;
            while (next < lines.size()) {
                String line = lines.get(next++);
                if (line.startsWith(FILE)) {
                    files.add(file(line.substring(FILE.length())));
                } else if (line.startsWith(COMMAND)) {
                    part.add(step(line.substring(COMMAND.length())));
                } else if (line.equals(LEFT_ALONE)) {
                    part = clearing;
                } else if (!line.isBlank() && !line.startsWith(COMMENT)) {
                    throw new IllegalArgumentException("line " + next + ": " + line);
                }
            }
            return new Flow(files, steps, clearing);
        }

        private ManifestFile file(String name) {
            int length = lines.subList(next, lines.size()).indexOf(FILE_END);
            if (length < 0) {
                throw new IllegalArgumentException("line " + next + ": the file has no end");
            }
            String text = String.join("\n", lines.subList(next, next + length)) + "\n";
            next += length + 1;
            return new ManifestFile(name, text);
        }

        private Step step(String command) {
            int number = next;
            while (next < lines.size() && !startsSomething(lines.get(next))) {
                next++;
            }
            var printed = new ArrayList<>(lines.subList(number, next));
            while (!printed.isEmpty() && printed.getLast().isBlank()) {
                printed.removeLast();
            }
            int exit = 0;
            if (!printed.isEmpty() && printed.getLast().startsWith(EXIT)) {
                exit = Integer.parseInt(printed.removeLast().substring(EXIT.length()));
            }
            return new Step(number, command, printed, exit);
        }

        private static boolean startsSomething(String line) {
            return line.startsWith(COMMAND)
                    || line.startsWith(COMMENT)
                    || line.startsWith(FILE)
                    || line.equals(LEFT_ALONE);
        }
    }
}
