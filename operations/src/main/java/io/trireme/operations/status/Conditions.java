package io.trireme.operations.status;

import tools.jackson.databind.JsonNode;

import java.util.Optional;

/** The conditions of a Kubernetes object that is read as a JSON tree. */
public final class Conditions {
    private Conditions() {}

    public static Optional<JsonNode> find(JsonNode object, String type) {
        return object.at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("type").asString("").equals(type))
                .findFirst();
    }

    public static Optional<JsonNode> find(JsonNode object, String type, String status) {
        return find(object, type).filter(one -> one.path("status").asString("").equals(status));
    }

    public static boolean isReady(JsonNode object) {
        return find(object, "Ready", "True").isPresent();
    }
}
