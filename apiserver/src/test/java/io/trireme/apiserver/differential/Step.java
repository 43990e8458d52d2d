package io.trireme.apiserver.differential;

import io.trireme.api.patch.MergePatch;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One write of a {@link Sequence}.
 *
 * @param path of the object, in the version that is written
 * @param subresource with its leading slash, or empty
 */
record Step(Verb verb, String manager, String path, String subresource, JsonNode body) {
    enum Verb {
        CREATE("POST", "json"),
        APPLY("PATCH", "apply-patch+yaml"),
        FORCED_APPLY("PATCH", "apply-patch+yaml"),
        MERGE_PATCH("PATCH", "merge-patch+json"),
        STRATEGIC_PATCH("PATCH", "strategic-merge-patch+json"),
        JSON_PATCH("PATCH", "json-patch+json"),
        /** Sends the body alone, as {@code kubectl replace} does. */
        REPLACE("PUT", "json"),
        /** Sends the live object with the body merged into it, as a controller does. */
        UPDATE("PUT", "json"),
        DELETE("DELETE", "json");

        private final String method;
        private final String format;

        Verb(String method, String format) {
            this.method = method;
            this.format = format;
        }
    }

    boolean isApply() {
        return verb == Verb.APPLY || verb == Verb.FORCED_APPLY;
    }

    Request request(ObjectNode live) {
        JsonNode sent = verb == Verb.UPDATE ? MergePatch.apply(body, live) : body.deepCopy();
        if (verb == Verb.REPLACE) {
            sent.withObjectProperty("metadata")
                    .put("resourceVersion", live.at("/metadata/resourceVersion").asString(""));
        }
        return new Request(
                verb.method,
                verb == Verb.CREATE ? path.substring(0, path.lastIndexOf('/')) : path + subresource,
                "fieldManager=" + manager + (verb == Verb.FORCED_APPLY ? "&force=true" : ""),
                "application/" + verb.format,
                sent.toString());
    }

    @Override
    public String toString() {
        return verb + " by " + manager + " " + path + subresource + " " + body;
    }
}
