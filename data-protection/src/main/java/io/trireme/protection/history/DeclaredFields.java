package io.trireme.protection.history;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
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

    /** A missing object stays missing. */
    static JsonNode of(JsonNode object) {
        if (object.isMissingNode()) {
            return object;
        }
        ObjectNode copy = copyForMetadata(object);
        if (!declaresStatus(object)) {
            copy.remove("status");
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

    /**
     * Returns a copy whose own fields, metadata and annotations may be changed. It shares the rest,
     * because a tree can take thirty times the memory of its JSON.
     */
    static ObjectNode copyForMetadata(JsonNode object) {
        ObjectNode copy = shallowCopy(object);
        if (object.has("metadata")) {
            ObjectNode metadata = shallowCopy(object.get("metadata"));
            if (metadata.has("annotations")) {
                metadata.set("annotations", shallowCopy(metadata.get("annotations")));
            }
            copy.set("metadata", metadata);
        }
        return copy;
    }

    private static ObjectNode shallowCopy(JsonNode object) {
        ObjectNode copy = JsonNodeFactory.instance.objectNode();
        object.forEachEntry(copy::set);
        return copy;
    }

    /** In a custom kind without the status subresource, the status is a field like any other. */
    private static boolean declaresStatus(JsonNode object) {
        return object.at("/metadata/managedFields")
                .valueStream()
                .anyMatch(entry ->
                        !entry.has("subresource") && entry.path("fieldsV1").has("f:status"));
    }

    /**
     * The declared fields without the object's identity, so equal after an undelete. Labels and
     * annotations are always there, so that a patch removes them one by one.
     */
    static ObjectNode settable(JsonNode object) {
        ObjectNode declared = (ObjectNode) of(object);
        ObjectNode metadata =
                declared.withObject("/metadata").remove(List.of("uid", "creationTimestamp"));
        List.of("labels", "annotations").forEach(metadata::withObjectProperty);
        return declared;
    }
}
