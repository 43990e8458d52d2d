package io.trireme.deploy.history;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/** The part of an object that its users declare, without the status and other bookkeeping. */
final class DeclaredFields {
    private static final List<String> METADATA =
            List.of("generation", "managedFields", "resourceVersion");

    /** Controllers keep a status in these. */
    private static final List<String> ANNOTATIONS =
            List.of(
                    "deployment.kubernetes.io/desired-replicas",
                    "deployment.kubernetes.io/max-replicas",
                    "deployment.kubernetes.io/revision",
                    "deployment.kubernetes.io/revision-history",
                    "endpoints.kubernetes.io/last-change-trigger-time");

    private DeclaredFields() {}

    /** Returns a copy. A missing object stays missing. */
    static JsonNode of(JsonNode object) {
        JsonNode copy = object.deepCopy();
        if (copy instanceof ObjectNode root && !declaresStatus(object)) {
            root.remove("status");
        }
        if (copy.path("metadata") instanceof ObjectNode metadata) {
            metadata.remove(METADATA);
            if (metadata.path("annotations") instanceof ObjectNode annotations
                    && annotations.remove(ANNOTATIONS).isEmpty()) {
                metadata.remove("annotations");
            }
        }
        return copy;
    }

    /** In a custom kind without the status subresource, the status is a field like any other. */
    private static boolean declaresStatus(JsonNode object) {
        return object.at("/metadata/managedFields")
                .valueStream()
                .anyMatch(
                        entry ->
                                !entry.has("subresource")
                                        && entry.path("fieldsV1").has("f:status"));
    }
}
