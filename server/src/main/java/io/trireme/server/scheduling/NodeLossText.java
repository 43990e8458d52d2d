package io.trireme.server.scheduling;

import io.trireme.operations.status.QuorumLoss;
import io.trireme.operations.status.StatusTable;
import io.trireme.server.scheduling.NodeLoss.LostPod;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The loss of a node as {@code trireme explain node} prints it. */
public final class NodeLossText {
    private NodeLossText() {}

    public static String of(NodeLoss loss) {
        var sections = new ArrayList<String>();
        sections.add(loss.summary() + "\n" + quorum(loss.quorum()));
        sections.addAll(
                section(
                        loss.down()
                                ? "Services that are down"
                                : "Services with all their endpoints on it",
                        List.of("SERVICE", "ENDPOINTS"),
                        loss.services(),
                        one -> List.of(one.namespace() + "/" + one.name(), "" + one.endpoints())));
        sections.addAll(stranded(loss, "unschedulable", "Pods that fit nowhere else"));
        sections.addAll(stranded(loss, "stays", "Pods that will not move"));
        sections.addAll(
                section(
                        "Volumes that cannot move",
                        List.of("VOLUME", "CLAIM", "REASON"),
                        loss.volumes(),
                        one -> List.of(one.name(), one.claim(), one.reason())));
        sections.addAll(
                section(
                        "Pods that were not evaluated",
                        List.of("POD", "REASON"),
                        pods(loss, "unknown"),
                        pod -> List.of(key(pod), pod.reason())));
        sections.addAll(
                section(
                        loss.down() ? "Pods that wait for a replacement" : "Pods that are replaced",
                        List.of("POD", "FITS ON"),
                        pods(loss, "moves"),
                        pod -> List.of(key(pod), pod.nodeName())));
        sections.addAll(
                section(
                        "DaemonSet and static pods, which end with the node",
                        List.of("POD"),
                        pods(loss, "ends"),
                        pod -> List.of(key(pod))));
        return String.join("\n", sections);
    }

    private static String quorum(QuorumLoss quorum) {
        if (quorum.servers().isEmpty()) {
            return "No server runs on it.\n";
        }
        return "It runs %s. Without it, %d of %d voting members are healthy, and a quorum is %d.%s\n"
                .formatted(
                        String.join(" and ", quorum.servers()),
                        quorum.remaining(),
                        quorum.voters(),
                        quorum.needed(),
                        quorum.survives() ? "" : "\nNo pod is replaced until the quorum returns.");
    }

    private static List<String> stranded(NodeLoss loss, String outcome, String title) {
        return section(
                title,
                List.of("POD", "READY ELSEWHERE", "REASON"),
                pods(loss, outcome),
                pod -> List.of(key(pod), pod.stopsWorkload() ? "no" : "yes", pod.reason()));
    }

    private static List<LostPod> pods(NodeLoss loss, String outcome) {
        return loss.pods().stream().filter(pod -> pod.outcome().equals(outcome)).toList();
    }

    private static String key(LostPod pod) {
        return pod.namespace() + "/" + pod.name();
    }

    /** One section, or none if it has no rows. */
    private static <T> List<String> section(
            String title, List<String> header, List<T> items, Function<T, List<String>> row) {
        var rows = new ArrayList<>(List.of(header));
        items.stream().map(row).forEach(rows::add);
        return items.isEmpty()
                ? List.of()
                : List.of(title + ":\n" + StatusTable.table(rows).indent(2));
    }
}
