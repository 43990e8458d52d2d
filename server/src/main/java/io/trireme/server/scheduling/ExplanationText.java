package io.trireme.server.scheduling;

import static io.trireme.api.text.TerminalText.printable;

import io.trireme.operations.status.StatusTable;
import io.trireme.scheduler.explain.Explanation;
import io.trireme.scheduler.explain.Explanation.NodeDetail;
import io.trireme.scheduler.explain.Explanation.Rejection;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An explanation as {@code trireme explain} prints it. Reasons and remedies quote a pod's fields,
 * which may hold any text.
 */
public final class ExplanationText {
    private ExplanationText() {}

    public static String of(Explanation explanation) {
        var sections = new ArrayList<>(List.of(headline(explanation)));
        explanation.podRejections().forEach(rejection -> sections.add(rejection(rejection, "")));
        if (!explanation.summary().isEmpty()) {
            sections.add(summary(explanation));
        }
        var feasible = explanation.nodes().stream().filter(NodeDetail::feasible).toList();
        if (!feasible.isEmpty()) {
            sections.add(scores(feasible));
        }
        for (NodeDetail node : explanation.nodes()) {
            if (!node.feasible()) {
                sections.add(
                        line(node.name())
                                + node.rejections().stream()
                                        .map(one -> rejection(one, "  "))
                                        .collect(Collectors.joining()));
            }
        }
        int omitted = explanation.nodeCount() - explanation.nodes().size();
        if (omitted > 0) {
            sections.add("%d more not shown; --limit 0 shows as many as fit.\n".formatted(omitted));
        }
        return String.join("\n", sections);
    }

    private static String headline(Explanation explanation) {
        String state = "is pending";
        if (!explanation.nodeName().isEmpty()) {
            state =
                    "is bound to "
                            + explanation.nodeName()
                            + "; this is how it would be scheduled again";
        } else if (!explanation.nominatedNodeName().isEmpty()) {
            state = "is pending, and nominated to " + explanation.nominatedNodeName();
        }
        String fit =
                explanation.nodeCount() == 0 && !explanation.podRejections().isEmpty()
                        ? "No node was evaluated"
                        : "It fits on %d of %d nodes"
                                .formatted(explanation.feasibleCount(), explanation.nodeCount());
        return line("Pod %s/%s %s.".formatted(explanation.namespace(), explanation.name(), state))
                + line("%s (profile %s).".formatted(fit, explanation.profile()));
    }

    private static String summary(Explanation explanation) {
        var rows = new ArrayList<>(List.of(List.of("NODES", "ONLY REASON ON", "PLUGIN", "REASON")));
        explanation
                .summary()
                .forEach(reason ->
                        rows.add(
                                List.of(
                                        Integer.toString(reason.nodes()),
                                        Integer.toString(reason.onlyReasonOn()),
                                        reason.plugin(),
                                        reason.reason())));
        return StatusTable.table(rows);
    }

    private static String scores(List<NodeDetail> nodes) {
        var plugins = List.copyOf(nodes.getFirst().scores().keySet());
        var rows = new ArrayList<List<String>>();
        rows.add(Stream.concat(Stream.of("NODE", "SCORE"), plugins.stream()).toList());
        for (NodeDetail node : nodes) {
            rows.add(
                    Stream.concat(
                                    Stream.of(node.name(), Long.toString(node.score())),
                                    plugins.stream()
                                            .map(plugin ->
                                                    node.scores()
                                                            .getOrDefault(plugin, 0L)
                                                            .toString()))
                            .toList());
        }
        return StatusTable.table(rows);
    }

    private static String rejection(Rejection rejection, String indent) {
        return line(indent + rejection.plugin() + ": " + rejection.reason())
                + rejection.remedies().stream()
                        .map(remedy -> line(indent + "  -> " + remedy))
                        .collect(Collectors.joining());
    }

    private static String line(String text) {
        return printable(text) + "\n";
    }
}
