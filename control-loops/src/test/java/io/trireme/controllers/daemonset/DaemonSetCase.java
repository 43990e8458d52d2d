package io.trireme.controllers.daemonset;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A DaemonSet {@code agent} written in a line ({@code unavailable=50%}) and nodes with its pods in
 * another: {@code a b:old c~cordoned:new/unready d:old+new}. Nodes may be {@code cordoned}, {@code
 * tainted} (NoSchedule), {@code evicting} (NoExecute), {@code other} (not selected) or {@code
 * missing}.
 */
final class DaemonSetCase {
    static final Instant NOW = Instant.parse("2026-01-01T01:00:00Z");

    private DaemonSetCase() {}

    static DaemonSetState state(String set, String nodes) {
        DaemonSet written = set(set);
        List<Node> existing = new ArrayList<>();
        List<Pod> pods = new ArrayList<>();
        for (String word : words(nodes)) {
            String[] parts = word.split(":", 2);
            String[] node = parts[0].split("~", 2);
            String trait = node.length == 1 ? "" : node[1];
            if (!trait.equals("missing")) {
                existing.add(node(node[0], trait));
            }
            if (parts.length == 2) {
                for (String pod : parts[1].split("\\+", -1)) {
                    pods.add(pod(written, node[0], List.of(pod.split("/")), pods.size()));
                }
            }
        }
        return new DaemonSetState(written, "new", existing, pods);
    }

    static DaemonSet set(String words) {
        DaemonSet set =
                new DaemonSetBuilder()
                        .withNewMetadata()
                        .withName("agent")
                        .withNamespace("shop")
                        .withUid("set-uid")
                        .withGeneration(7L)
                        .endMetadata()
                        .withNewSpec()
                        .withNewSelector()
                        .addToMatchLabels("app", "agent")
                        .endSelector()
                        .withNewTemplate()
                        .withNewMetadata()
                        .addToLabels("app", "agent")
                        .endMetadata()
                        .withNewSpec()
                        .addToNodeSelector("pool", "work")
                        .endSpec()
                        .endTemplate()
                        .withNewUpdateStrategy()
                        .withType("RollingUpdate")
                        .withNewRollingUpdate()
                        .withMaxUnavailable(new IntOrString(1))
                        .withMaxSurge(new IntOrString(0))
                        .endRollingUpdate()
                        .endUpdateStrategy()
                        .endSpec()
                        .build();
        for (String word : words(words)) {
            String[] pair = word.split("=", 2);
            var strategy = set.getSpec().getUpdateStrategy();
            switch (pair[0]) {
                case "unavailable" ->
                        strategy.getRollingUpdate().setMaxUnavailable(amount(pair[1]));
                case "surge" -> strategy.getRollingUpdate().setMaxSurge(amount(pair[1]));
                case "generation" ->
                        set.getMetadata()
                                .setAnnotations(
                                        Map.of(
                                                "deprecated.daemonset.template.generation",
                                                pair[1]));
                case "onDelete" -> strategy.setType("OnDelete");
                case "minReady" -> set.getSpec().setMinReadySeconds(Integer.valueOf(pair[1]));
                default -> throw new IllegalArgumentException(word);
            }
        }
        return set;
    }

    static Node node(String name, String trait) {
        var builder =
                new NodeBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .addToLabels("pool", trait.equals("other") ? "spare" : "work")
                        .endMetadata();
        return switch (trait) {
            case "cordoned" -> tainted(builder, "node.kubernetes.io/unschedulable", "NoSchedule");
            case "tainted" -> tainted(builder, "a", "NoSchedule");
            case "evicting" -> tainted(builder, "a", "NoExecute");
            default -> builder.build();
        };
    }

    private static Node tainted(NodeBuilder builder, String key, String effect) {
        return builder.withNewSpec()
                .addNewTaint()
                .withKey(key)
                .withEffect(effect)
                .endTaint()
                .endSpec()
                .build();
    }

    private static Pod pod(DaemonSet set, String node, List<String> traits, int number) {
        String phase =
                traits.contains("failed")
                        ? "Failed"
                        : traits.contains("succeeded") ? "Succeeded" : "Running";
        Pod pod = DaemonPods.forNode(set, DaemonPods.anywhere(set), traits.getFirst(), node);
        return new PodBuilder(pod)
                .editMetadata()
                .withName("agent-" + number)
                .withCreationTimestamp("2026-01-01T00:00:%02dZ".formatted(number))
                .withDeletionTimestamp(traits.contains("going") ? "2026-01-01T01:00:20Z" : null)
                .endMetadata()
                .editSpec()
                .withNodeName(traits.contains("unbound") ? null : node)
                .endSpec()
                .withNewStatus()
                .withPhase(phase)
                .addNewCondition()
                .withType("Ready")
                .withStatus(traits.contains("unready") ? "False" : "True")
                .withLastTransitionTime(
                        traits.contains("young") ? "2026-01-01T00:59:58Z" : "2026-01-01T00:00:00Z")
                .endCondition()
                .endStatus()
                .build();
    }

    private static IntOrString amount(String value) {
        return value.endsWith("%")
                ? new IntOrString(value)
                : new IntOrString(Integer.valueOf(value));
    }

    private static List<String> words(String line) {
        return line == null || line.isBlank() ? List.of() : List.of(line.strip().split(" +"));
    }
}
