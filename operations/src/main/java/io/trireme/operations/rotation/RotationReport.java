package io.trireme.operations.rotation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The remaining users of the old keys. The components are the fields of a JSON document.
 *
 * @param since when the nodes had followed and the recording began; empty if no rotation awaits its
 *     finish
 * @param uses the most recent first
 * @param usesTruncated whether there were more users than the servers keep
 * @param nodes those that have not renewed their certificates
 * @param pods those with a container that started before {@code since}
 */
public record RotationReport(
        Optional<Instant> since,
        List<Use> uses,
        boolean usesTruncated,
        List<OldNode> nodes,
        List<String> pods,
        int podCount) {
    public static final String PATH = "/trireme/v1/rotation";

    /**
     * From the rotation's last step to {@code since}. The watching command and the runners poll
     * with the old admin certificate until the end.
     */
    public static final Duration RECORDING_DELAY = Duration.ofSeconds(5);

    static final RotationReport NONE =
            new RotationReport(Optional.empty(), List.of(), false, List.of(), List.of(), 0);

    private static final int LINES_MAX = 50;

    /**
     * A user of an old key.
     *
     * @param credential "certificate" or "token"
     * @param pod the pod that a token is bound to, or empty
     */
    public record Use(String credential, String user, String pod, Instant last) {
        List<String> identity() {
            return List.of(credential, user, pod);
        }
    }

    /** A node that the finish would lock out. */
    public record OldNode(String name, boolean ready) {}

    /** The report for the operator. */
    public List<String> lines() {
        var lines = new ArrayList<String>();
        since.ifPresent(start -> {
            lines.add(
                    (uses.isEmpty()
                                    ? "No API server has seen an old certificate or token since %s."
                                    : "Old certificates and tokens that the API servers have seen since %s:")
                            .formatted(start));
            addItems(lines, uses.stream().map(RotationReport::describe).toList(), uses.size());
            if (usesTruncated) {
                lines.add("  and others, which the servers have not kept");
            }
            lines.addAll(nodeLines());
            if (podCount > 0) {
                lines.add(
                        "Pods that started before the new CA was published; they trust the old CA until they restart or read ca.crt again:");
                addItems(lines, pods, podCount);
            }
        });
        return lines;
    }

    /** The part of the report on nodes. */
    public List<String> nodeLines() {
        var lines = new ArrayList<String>();
        addNodes(
                lines,
                true,
                "Ready nodes with old certificates; upgrade their agents, or let their kubelets join again:");
        addNodes(
                lines,
                false,
                "Nodes that are off and were skipped; each needs a new token if it returns after the finish:");
        return lines;
    }

    private void addNodes(List<String> lines, boolean ready, String heading) {
        var names =
                nodes.stream().filter(node -> node.ready() == ready).map(OldNode::name).toList();
        if (!names.isEmpty()) {
            lines.add(heading);
            addItems(lines, names, names.size());
        }
    }

    private static void addItems(List<String> lines, List<String> items, int count) {
        items.stream().limit(LINES_MAX).forEach(item -> lines.add("  " + item));
        int shown = Math.min(items.size(), LINES_MAX);
        if (count > shown) {
            lines.add("  and %d more".formatted(count - shown));
        }
    }

    private static String describe(Use use) {
        return "%s of %s%s, last at %s"
                .formatted(
                        use.credential(),
                        use.user().replaceAll("\\p{Cc}", "?"),
                        use.pod().isEmpty() ? "" : " in pod " + use.pod(),
                        use.last());
    }
}
