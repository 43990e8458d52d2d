package io.trireme.operations.addons;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;

import tools.jackson.databind.JsonNode;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The search for why an object is not healthy, in its pods and Events. */
record Causes(ObjectReader reader) {
    private static final GroupResource PODS = new GroupResource("", "pods");

    /** Adds the cause to the message, if one is found. */
    Health explain(ObjectRef object, JsonNode live, Health health) {
        if (health.equals(Health.HEALTHY)) {
            return health;
        }
        Optional<String> cause = find(object, live);
        if (cause.isEmpty()
                && object.hasKind("Job.batch")
                && health.phase() != AddonStatus.Phase.FAILED) {
            cause = findWarning(object, live);
        }
        return new Health(health.phase(), health.message() + cause.map(": "::concat).orElse(""));
    }

    private Optional<String> find(ObjectRef object, JsonNode live) {
        if (object.hasKind("Pod")) {
            return ofPod(live).findFirst();
        }
        if (object.hasKind("Service")) {
            return findWarning(object, live);
        }
        var selector = live.at("/spec/selector/matchLabels").properties();
        if (selector.isEmpty() || object.namespace().isEmpty()) {
            return Optional.empty();
        }
        var first = selector.iterator().next();
        Stream<String> ofPods =
                reader.labelled(
                                PODS,
                                object.namespace(),
                                first.getKey(),
                                Set.of(first.getValue().asString("")))
                        .filter(pod ->
                                pod.at("/metadata/labels").properties().containsAll(selector))
                        .flatMap(Causes::ofPod);
        return Health.findCondition(live, "ReplicaFailure", "True").or(ofPods::findFirst);
    }

    private static Stream<String> ofPod(JsonNode pod) {
        Stream<String> containers =
                Stream.of("/status/initContainerStatuses", "/status/containerStatuses")
                        .flatMap(list -> pod.at(list).valueStream())
                        .flatMap(container -> ofContainer(pod, container).stream());
        return Stream.concat(
                containers, Health.findCondition(pod, "PodScheduled", "False").stream());
    }

    private static Optional<String> ofContainer(JsonNode pod, JsonNode container) {
        int exitCode = container.at("/state/terminated/exitCode").asInt(0);
        return exitCode == 0
                ? container.at("/state/waiting").optional("message").map(JsonNode::asString)
                : Optional.of(
                        "exit code %d, see `kubectl logs -n %s %s -c %s`"
                                .formatted(
                                        exitCode,
                                        pod.at("/metadata/namespace").asString(""),
                                        pod.at("/metadata/name").asString(""),
                                        container.path("name").asString("")));
    }

    private Optional<String> findWarning(ObjectRef object, JsonNode live) {
        return reader.stream(new GroupResource("", "events"), object.namespace())
                .filter(event -> event.at("/involvedObject/uid").equals(live.at("/metadata/uid")))
                .filter(event -> event.path("type").asString("").equals("Warning"))
                .max(Comparator.comparing(event -> event.path("lastTimestamp").asString("")))
                .map(event -> event.path("message").asString(""));
    }
}
