package io.trireme.deploy.addons;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;

import tools.jackson.databind.JsonNode;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** The search for why an object is not healthy, in its pods and Events. */
record Causes(ObjectReader reader) {
    Optional<String> find(ObjectRef object, JsonNode live) {
        if (object.hasKind("Service")) {
            return findWarning(object, live);
        }
        var selector = live.at("/spec/selector/matchLabels").properties();
        if (selector.isEmpty() || object.namespace().isEmpty()) {
            return Optional.empty();
        }
        var first = selector.iterator().next();
        return Health.findCondition(live, "ReplicaFailure", "True")
                .or(
                        () ->
                                reader
                                        .labelled(
                                                new GroupResource("", "pods"),
                                                object.namespace(),
                                                first.getKey(),
                                                first.getValue().asString(""))
                                        .stream()
                                        .filter(
                                                pod ->
                                                        pod.at("/metadata/labels")
                                                                .properties()
                                                                .containsAll(selector))
                                        .flatMap(Causes::ofPod)
                                        .findFirst());
    }

    private static Stream<String> ofPod(JsonNode pod) {
        Stream<String> containers =
                Stream.of("/status/initContainerStatuses", "/status/containerStatuses")
                        .flatMap(list -> pod.at(list).valueStream())
                        .map(container -> container.at("/state/waiting"))
                        .filter(waiting -> waiting.has("message"))
                        .map(waiting -> waiting.path("message").asString(""));
        return Stream.concat(
                Health.findCondition(pod, "PodScheduled", "False").stream(), containers);
    }

    private Optional<String> findWarning(ObjectRef object, JsonNode live) {
        return reader.list(new GroupResource("", "events"), object.namespace()).stream()
                .filter(event -> event.at("/involvedObject/uid").equals(live.at("/metadata/uid")))
                .filter(event -> event.path("type").asString("").equals("Warning"))
                .max(Comparator.comparing(event -> event.path("lastTimestamp").asString("")))
                .map(event -> event.path("message").asString(""));
    }
}
