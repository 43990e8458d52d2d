package io.trireme.server.differential;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.util.List;
import java.util.stream.Stream;

/** Accessors for objects in JSON. */
final class Fields {
    private Fields() {}

    /** The scalar at a JSON pointer, or the empty string. */
    static String text(JsonNode object, String pointer) {
        return object.at(pointer).asString("");
    }

    static Stream<JsonNode> items(JsonNode object, String pointer) {
        return object.at(pointer).valueStream();
    }

    static String name(JsonNode object) {
        return text(object, "/metadata/name");
    }

    static boolean terminating(JsonNode object) {
        return object.path("metadata").has("deletionTimestamp");
    }

    static JsonNode condition(JsonNode object, String type) {
        return items(object, "/status/conditions")
                .filter(condition -> text(condition, "/type").equals(type))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    static boolean ready(JsonNode podOrNode) {
        return text(condition(podOrNode, "Ready"), "/status").equals("True");
    }

    static boolean finished(JsonNode pod) {
        return List.of("Failed", "Succeeded").contains(text(pod, "/status/phase"));
    }

    static boolean running(JsonNode pod) {
        return text(pod, "/status/phase").equals("Running");
    }

    /** The label that names the template of a pod. */
    static String version(JsonNode podOrTemplate) {
        return text(podOrTemplate, "/metadata/labels/version");
    }

    /** The node that a pod is bound to, or that a DaemonSet created it for; or else empty. */
    static String node(JsonNode pod) {
        String affinity =
                "/spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution"
                        + "/nodeSelectorTerms/0/matchFields/0/values/0";
        return pod.at("/spec/nodeName").asString(text(pod, affinity));
    }
}
