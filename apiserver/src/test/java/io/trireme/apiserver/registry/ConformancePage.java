package io.trireme.apiserver.registry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The parts of {@code docs/development/recorded-responses.md} that follow from the recordings and
 * {@link KnownDifferences}: how much of each topic is equal, and every difference. Each part is
 * written by the test that it names.
 */
public final class ConformancePage {
    private static final Path FILE = Path.of("../docs/development/recorded-responses.md");
    private static final String END = "<!-- end -->\n";

    private final String begin;

    /**
     * @param writer the test whose part this is
     */
    public ConformancePage(String writer) {
        begin = "<!-- written by " + writer + " -->\n";
    }

    /**
     * What was recorded of a topic.
     *
     * @param things by number, as {@link KnownDifferences} has them: what the page calls them
     */
    public record Topic(String name, SortedMap<String, String> things) {}

    /** The requests of recorded transcripts. */
    public static List<Topic> transcripts(List<String> names) throws IOException {
        var topics = new ArrayList<Topic>();
        for (String name : names.stream().sorted().toList()) {
            var things = new TreeMap<String, String>();
            Transcript.ofTopic(name)
                    .exchanges()
                    .forEach(one -> things.put(one.title(), one.title() + " " + request(one)));
            topics.add(new Topic(name, things));
        }
        return topics;
    }

    /** This part as it should be. */
    public String expected(List<Topic> topics) throws IOException {
        var table = new StringBuilder("| topic | equal | of | skipped |\n|---|---|---|---|\n");
        var details = new StringBuilder();
        int equalInAll = 0;
        int comparedInAll = 0;
        int passedOverInAll = 0;
        for (var topic : topics) {
            var differences = KnownDifferences.read(topic.name());
            int passedOver = differences.count(KnownDifferences.Kind.PASSED_OVER);
            int compared = topic.things().size() - passedOver;
            int equal = compared - differences.count(KnownDifferences.Kind.DIFFERS);
            table.append(row(topic.name(), equal, compared, passedOver));
            equalInAll += equal;
            comparedInAll += compared;
            passedOverInAll += passedOver;
            if (!differences.all().isEmpty()) {
                details.append("\n### ").append(topic.name()).append("\n\n");
                details.append(lines(differences, topic));
            }
        }
        table.append(row("**all**", equalInAll, comparedInAll, passedOverInAll));
        return "\n" + table + details + "\n";
    }

    /** This part as it is. */
    public String actual() throws IOException {
        String page = Files.readString(FILE);
        int from = page.indexOf(begin) + begin.length();
        return page.substring(from, page.indexOf(END, from));
    }

    public void write(List<Topic> topics) throws IOException {
        String page = Files.readString(FILE);
        int from = page.indexOf(begin) + begin.length();
        Files.writeString(
                FILE,
                page.substring(0, from)
                        + expected(topics)
                        + page.substring(page.indexOf(END, from)));
    }

    private static String row(String topic, int equal, int compared, int passedOver) {
        return "| " + topic + " | " + equal + " | " + compared + " | " + passedOver + " |\n";
    }

    private static String lines(KnownDifferences differences, Topic topic) {
        var lines = new StringBuilder();
        for (var difference : differences.all()) {
            var things =
                    difference.numbers().stream()
                            .map(number -> topic.things().getOrDefault(number, number))
                            .toList();
            String kind = difference.kind().words().strip();
            lines.append("- ")
                    .append(kind.isEmpty() ? "" : kind + ": ")
                    .append(String.join(", ", things))
                    .append(": ")
                    .append(difference.reason())
                    .append('\n');
        }
        return lines.toString();
    }

    /** Method and last words of the path: {@code PATCH services/im}. */
    private static String request(Transcript.Exchange exchange) {
        String path = exchange.target().replaceFirst("\\?.*$", "");
        int namespace = path.indexOf("/namespaces/");
        int below = namespace < 0 ? -1 : path.indexOf('/', namespace + "/namespaces/".length());
        return exchange.method() + " `" + (below < 0 ? path : path.substring(below + 1)) + "`";
    }
}
