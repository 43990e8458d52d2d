package io.trireme.deploy.history;

import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * One page of the objects that an undelete brings back, in the order of their creation.
 *
 * @param revision at which the deletion began
 * @param total the number of steps on all pages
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
        List<Left> left,
        boolean complete) {
    /** The note that makes a client ask the other servers for their plans. */
    static final String GAP_FOLLOWS =
            "The archive has a gap after this deletion, which may hide a later deletion.";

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
