package io.trireme.protection.history;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The objects that an undelete brings back, in the order of their creation.
 *
 * <p>A server sends it as lines of JSON. The first has all but the steps. Each further line has one
 * step and its {@code index}, in the order of the archive, which is read once for all of them.
 *
 * @param revision at which the deletion began
 * @param total the number of steps
 * @param namespaceUids of the steps' namespaces when the deletion began, by name
 * @param complete false if the caller may not read the history of some objects, or no key decrypts
 *     some
 */
public record UndeletePlan(
        String target,
        long revision,
        Instant time,
        List<String> notes,
        List<Step> steps,
        int total,
        Map<String, String> namespaceUids,
        List<Left> left,
        boolean complete) {
    /** The note that makes a client ask the other servers for their plans. */
    static final String GAP_FOLLOWS =
            "The archive has a gap after this deletion, which may hide a later deletion.";

    UndeletePlan with(List<String> otherNotes, List<Step> otherSteps) {
        return new UndeletePlan(
                target,
                revision,
                time,
                otherNotes,
                otherSteps,
                total,
                namespaceUids,
                left,
                complete);
    }

    boolean gapFollows() {
        return notes.contains(GAP_FOLLOWS);
    }

    /**
     * @param path of the object in the API
     * @param object as it was before the deletion began
     * @param ownerPaths the API path of each owner whose kind is known, by its former UID
     * @param dataLost whether it is a volume whose data was deleted with it
     */
    public record Step(
            String resource,
            String namespace,
            String name,
            String path,
            ObjectNode object,
            Map<String, String> ownerPaths,
            boolean dataLost,
            String note) {
        /** The object bypasses the mapper, whose limit on nesting leaves no room around it. */
        static Step of(JsonNode json) {
            var fields = (ObjectNode) json;
            var object = (ObjectNode) fields.replace("object", fields.objectNode());
            return JsonMapper.shared().treeToValue(fields, Step.class).with(object);
        }

        ObjectNode toJson() {
            ObjectNode fields = JsonMapper.shared().valueToTree(with(object.objectNode()));
            return fields.set("object", object);
        }

        private Step with(ObjectNode other) {
            return new Step(resource, namespace, name, path, other, ownerPaths, dataLost, note);
        }

        String uid() {
            return object.at("/metadata/uid").asString("");
        }

        boolean is(String qualifiedResource) {
            return resource.equals(qualifiedResource);
        }

        String label() {
            return resource + " " + (namespace.isEmpty() ? "" : namespace + "/") + name;
        }
    }

    /** Objects that do not come back. */
    public record Left(String resource, int count, String reason) {}
}
