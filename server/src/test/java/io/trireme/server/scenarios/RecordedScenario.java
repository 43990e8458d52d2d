package io.trireme.server.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.YamlTrees;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One scenario of a recording.
 *
 * @param file the recording's name without its ending: {@code deployment}
 * @param number from 1, in the order of the file
 * @param namespace in which it took place, as its objects and messages name it
 * @param events the lines of its events, without their times
 * @param finals the objects that were there at the end
 */
record RecordedScenario(
        String file,
        int number,
        String title,
        String namespace,
        List<Recorded> history,
        List<String> events,
        List<JsonNode> finals) {
    /** A text that the recordings' YAML leaves bare, and that YAML 1.1 reads as true. */
    private static final Pattern BARE_Y = Pattern.compile("(?m)(?<=: )y(?=$|})");

    private static final Pattern LINE = Pattern.compile(" {0,4}(\\d+\\.\\d) (.*)");
    private static final Pattern REQUEST =
            Pattern.compile(">>> (\\S+) (\\w+)/([^\\s/]+)(?: ?/(\\w+))? ?(.*)");
    private static final Pattern CHANGE =
            Pattern.compile("(ADDED|MODIFIED|DELETED) +(\\w+)/(\\S+)");
    private static final Pattern ANSWER = Pattern.compile("<<< (\\d+) (.*)");
    private static final Pattern NAMESPACE =
            Pattern.compile(
                    "(?m)^  namespace: (\\S+)$|assigned ([^/ ]+)/|(?:delete|create) Namespace/(\\S+)");

    RecordedScenario {
        history = List.copyOf(history);
        events = List.copyOf(events);
        finals = List.copyOf(finals);
    }

    /** {@code deployment#3}, by which it is chosen. */
    String id() {
        return file + "#" + number;
    }

    /** When the last thing happened, in seconds. */
    double end() {
        return history.stream().mapToDouble(Recorded::at).max().orElse(0);
    }

    /** Whether it stops a node's kubelet, with the annotation that {@link FakeNode} reads. */
    boolean stopsANode() {
        return all(Recorded.Request.class).anyMatch(one -> one.body().contains("\"test/stop\""));
    }

    <T extends Recorded> Stream<T> all(Class<T> type) {
        return history.stream().filter(type::isInstance).map(type::cast);
    }

    static List<RecordedScenario> read(Path recording) throws IOException {
        String file = recording.getFileName().toString().replaceFirst("\\.txt$", "");
        String[] parts = Files.readString(recording).split("(?m)^=== ", -1);
        var scenarios = new ArrayList<RecordedScenario>();
        for (int number = 1; number < parts.length; number++) {
            scenarios.add(parse(file, number, parts[number]));
        }
        return scenarios;
    }

    private static RecordedScenario parse(String file, int number, String text) {
        String[] parts =
                BARE_Y.matcher(text)
                        .replaceAll("'y'")
                        .replaceFirst("(?m)^=+$", "")
                        .split("(?m)^--- (?=[a-z]).*\n", -1);
        return new RecordedScenario(
                file,
                number,
                parts[0].strip(),
                namespace(text),
                history(parts[1].lines().toList()),
                parts[2].lines()
                        .filter(line -> !line.isBlank())
                        .map(line -> line.replaceFirst("^ *[\\d.]+ ", ""))
                        .toList(),
                Arrays.stream((parts.length > 3 ? parts[3] : "").split("(?m)^---$", -1))
                        .filter(document -> !document.isBlank())
                        .map(document -> YamlTrees.parse(document.getBytes(UTF_8)).value())
                        .toList());
    }

    private static String namespace(String text) {
        var matcher = NAMESPACE.matcher(text);
        return matcher.find()
                ? Stream.of(matcher.group(1), matcher.group(2), matcher.group(3))
                        .filter(group -> group != null)
                        .findFirst()
                        .orElseThrow()
                : "scenario";
    }

    private static List<Recorded> history(List<String> lines) {
        var history = new ArrayList<Recorded>();
        int next = 0;
        while (next < lines.size()) {
            int first = next++;
            while (next < lines.size() && !LINE.matcher(lines.get(next)).matches()) {
                next++;
            }
            var line = LINE.matcher(lines.get(first));
            if (line.matches()) {
                double at = Double.parseDouble(line.group(1));
                var below = lines.subList(first + 1, next);
                history.add(one(at, line.group(2), below.stream().filter(l -> !l.isBlank())));
            }
        }
        return history;
    }

    private static Recorded one(double at, String line, Stream<String> below) {
        var request = REQUEST.matcher(line);
        var change = CHANGE.matcher(line);
        var answer = ANSWER.matcher(line);
        if (request.matches()) {
            String yaml =
                    below.map(one -> one.replaceFirst("^ +\\| ?", ""))
                            .collect(Collectors.joining("\n"));
            return new Recorded.Request(
                    at,
                    request.group(1),
                    request.group(2),
                    request.group(3),
                    request.group(4) == null ? "" : request.group(4),
                    yaml.isEmpty() ? request.group(5) : yaml);
        }
        if (change.matches()) {
            return new Recorded.Change(
                    at,
                    change.group(1),
                    change.group(2),
                    change.group(3),
                    below.map(String::strip).toList());
        }
        if (answer.matches()) {
            return new Recorded.Answer(at, Integer.parseInt(answer.group(1)), answer.group(2));
        }
        if (line.startsWith("# ")) {
            return new Recorded.Note(at, line.substring(2));
        }
        throw new IllegalArgumentException("not understood: " + line);
    }
}
