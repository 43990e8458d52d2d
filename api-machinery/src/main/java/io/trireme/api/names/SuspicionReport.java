package io.trireme.api.names;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The peers that do not respond to a node, as annotations of that node's own Node. NodeRestriction
 * lets no other node write them.
 *
 * @param renewed changes with every renewal. Readers only compare it, so clocks do not matter
 */
public record SuspicionReport(List<String> nodes, String renewed) {
    public static final String NODES_ANNOTATION = "trireme.io/suspected-nodes";
    public static final String RENEWED_ANNOTATION = "trireme.io/suspected-nodes-renewed";
    public static final Duration RENEWAL = Duration.ofSeconds(10);

    /** A report that has not changed for this long is ignored. */
    public static final Duration LIFETIME = Duration.ofSeconds(30);

    /** Further names are ignored. */
    public static final int NODES_MAX = 64;

    public SuspicionReport {
        nodes = nodes.stream().distinct().limit(NODES_MAX).toList();
    }

    /** Reads a Node's annotations, which may be null. Without a report, there are no nodes. */
    public static SuspicionReport of(Map<String, String> annotations) {
        Map<String, String> all = annotations == null ? Map.of() : annotations;
        return new SuspicionReport(
                Arrays.stream(all.getOrDefault(NODES_ANNOTATION, "").split(",", NODES_MAX + 1))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList(),
                all.getOrDefault(RENEWED_ANNOTATION, ""));
    }

    /** The annotations for a merge patch. Without nodes, their null values remove the report. */
    public Map<String, String> patch() {
        var annotations = new TreeMap<String, String>();
        annotations.put(NODES_ANNOTATION, nodes.isEmpty() ? null : String.join(",", nodes));
        annotations.put(RENEWED_ANNOTATION, nodes.isEmpty() ? null : renewed);
        return annotations;
    }
}
