package io.trireme.server.scenarios;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.trireme.api.pod.PodStates;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The fields of a pod that a scheduler writes. An absent field is empty.
 *
 * @param scheduled status, reason and message of the condition PodScheduled, unless it is true
 * @param disruption the same of the condition DisruptionTarget
 */
record PodPlacement(
        String node, String nominated, String scheduled, String disruption, boolean terminating) {
    static final PodPlacement NONE = new PodPlacement("", "", "", "", false);

    private static final Pattern NODE = Pattern.compile("spec\\.nodeName = \"([^\"]+)\"");
    private static final Pattern NOMINATED =
            Pattern.compile("nominatedNodeName (?:= \"([^\"]+)\"|removed)");
    private static final Pattern SCHEDULED = condition("PodScheduled");
    private static final Pattern DISRUPTION = condition("DisruptionTarget");

    private static Pattern condition(String type) {
        return Pattern.compile(
                "conditions\\[" + type + "] = (\\w+ reason=\\w+ message=\".*?(?<!\\\\)\"|)");
    }

    static PodPlacement of(Pod pod) {
        return new PodPlacement(
                PodStates.node(pod),
                Objects.requireNonNullElse(pod.getStatus().getNominatedNodeName(), ""),
                text(PodStates.condition(pod, "PodScheduled")),
                text(PodStates.condition(pod, "DisruptionTarget")),
                PodStates.terminating(pod));
    }

    private static String text(Optional<PodCondition> condition) {
        return condition
                .filter(one -> one.getReason() != null)
                .map(one ->
                        "%s reason=%s message=\"%s\""
                                .formatted(one.getStatus(), one.getReason(), one.getMessage()))
                .orElse("");
    }

    PodPlacement after(Recorded.Change change) {
        String fields = String.join("; ", change.fields());
        return new PodPlacement(
                find(NODE, fields, node),
                find(NOMINATED, fields, nominated),
                find(SCHEDULED, fields, scheduled),
                find(DISRUPTION, fields, disruption),
                terminating || fields.contains("deletionTimestamp = "));
    }

    private static String find(Pattern pattern, String fields, String unchanged) {
        var found = pattern.matcher(fields);
        return found.find()
                ? Objects.requireNonNullElse(found.group(1), "").replace("\\\"", "\"")
                : unchanged;
    }

    PodPlacement on(String other) {
        return new PodPlacement(other, nominated, scheduled, disruption, terminating);
    }
}
