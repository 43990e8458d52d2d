package io.trireme.chaostests.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Compares scraped metrics with the table {@code upstream-metrics.txt}. */
final class UpstreamMetrics {
    private static final Path TABLE = Path.of("src/test/resources/monitoring/upstream-metrics.txt");
    private static final Pattern UPSTREAM =
            Pattern.compile(
                    "(aggregator|apiserver|coredns|kubelet|kubeproxy|kubernetes|leader_election_master|rest_client|scheduler|workqueue)_.*");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");

    private final Map<String, String> forms = new TreeMap<>();
    private final Set<String> required = new TreeSet<>();

    UpstreamMetrics() throws IOException {
        String text = Files.readString(TABLE).replaceAll("(?m)^#.*\n", "").strip();
        for (String paragraph : text.split("\n\n+", -1)) {
            String[] parts = paragraph.split("\n", 2);
            for (String word : parts[1].split("\\s+", -1)) {
                forms.put(word.replace("!", ""), parts[0]);
                if (word.startsWith("!")) {
                    required.add(word.substring(1));
                }
            }
        }
    }

    /** A metric with an upstream prefix that is not in the table fails, too. */
    void assertMatch(List<String> scrapes) {
        var missing = new TreeSet<>(required);
        var wrong = new TreeSet<String>();
        for (String scrape : scrapes) {
            for (String family : ("\n" + scrape).split("\n# TYPE ", -1)) {
                String[] head = family.split("\\s", 3);
                String name = head[0];
                if (UPSTREAM.matcher(name).matches()) {
                    missing.remove(name);
                    String expected = forms.getOrDefault(name, "no entry");
                    String actual = form(name, head[1], family);
                    // A metric without samples shows only its type.
                    if (!(expected + " ").startsWith(actual + " ")) {
                        wrong.add(
                                "%s is %s, but the table has %s".formatted(name, actual, expected));
                    }
                }
            }
        }
        assertEquals(Set.of(), wrong);
        assertEquals(Set.of(), missing, "missing");
    }

    /** The type, labels and buckets of a family's first series, as the table writes them. */
    private static String form(String name, String type, String family) {
        var labels = new TreeSet<String>();
        var bounds = new ArrayList<String>();
        for (String line : family.lines().skip(1).filter(line -> line.startsWith(name)).toList()) {
            var values = new TreeMap<String, String>();
            LABEL.matcher(line)
                    .results()
                    .forEach(label -> values.put(label.group(1), label.group(2)));
            String bound = values.remove("le");
            labels.addAll(values.keySet());
            String form = type + " {" + String.join(",", labels) + "}";
            if (bound == null) {
                return form;
            }
            if (bound.equals("+Inf")) {
                return "%s %d %s %s"
                        .formatted(form, bounds.size(), bounds.getFirst(), bounds.getLast());
            }
            bounds.add(bound);
        }
        return type;
    }
}
