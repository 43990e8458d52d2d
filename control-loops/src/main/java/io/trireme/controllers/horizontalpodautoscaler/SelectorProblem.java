package io.trireme.controllers.horizontalpodautoscaler;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.selector.LabelSelector;
import io.trireme.client.ObjectKey;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Why the pods of a target cannot be told, or are not its own.
 *
 * @param event reason of the event
 * @param problem what the event says
 * @param condition reason of the condition
 * @param message what the condition says
 */
record SelectorProblem(String event, String problem, String condition, String message) {
    static final SelectorProblem MISSING =
            new SelectorProblem(
                    "SelectorRequired",
                    "selector is required",
                    "InvalidSelector",
                    "the HPA target's scale is missing a selector");

    static SelectorProblem unreadable(String why) {
        String problem =
                "couldn't convert selector into a corresponding internal selector object: " + why;
        return new SelectorProblem("InvalidSelector", problem, "InvalidSelector", problem);
    }

    /**
     * Whether other autoscalers scale by the same pods: each would undo what the other does.
     *
     * @param selector of the target, as its scale says it
     * @param selectors of the targets of all autoscalers in the namespace, this one's too
     */
    static Optional<SelectorProblem> ambiguity(
            String selector, List<Pod> pods, Map<ObjectKey, LabelSelector> selectors) {
        List<ObjectKey> rivals =
                new TreeMap<>(selectors)
                        .entrySet().stream()
                                .filter(entry ->
                                        pods.stream()
                                                .anyMatch(pod -> selects(entry.getValue(), pod)))
                                .map(Map.Entry::getKey)
                                .toList();
        if (rivals.size() < 2) {
            return Optional.empty();
        }
        String problem =
                "pods by selector %s are controlled by multiple HPAs: %s"
                        .formatted(
                                selector,
                                rivals.stream()
                                        .map(ObjectKey::toString)
                                        .collect(Collectors.joining(" ", "[", "]")));
        return Optional.of(
                new SelectorProblem("AmbiguousSelector", problem, "AmbiguousSelector", problem));
    }

    static boolean selects(LabelSelector selector, Pod pod) {
        Map<String, String> labels = pod.getMetadata().getLabels();
        return selector.matches(labels == null ? Map.of() : labels);
    }
}
