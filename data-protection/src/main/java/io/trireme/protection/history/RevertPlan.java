package io.trireme.protection.history;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * The steps that undo changes, those of the newest change first.
 *
 * @param notes say what the plan cannot cover
 */
public record RevertPlan(List<Step> steps, List<String> notes) {
    /** What a step does with its object. */
    public enum Action {
        PATCH,
        /** Brings the object back, and then applies the patch. */
        UNDELETE,
        DELETE,
        /** As {@link #DELETE}, of an object that takes data or other objects with it. */
        DELETE_WITH_DATA,
        /** Nothing, because of the step's obstacle. */
        LEAVE
    }

    /**
     * @param path of the object in the API
     * @param revision of the last change that is undone
     * @param planned the resourceVersion that the plan was made for; 0 if the object is gone
     * @param patch a merge patch, which may be empty
     * @param detail the patch as a diff that hides the values of a Secret, or the obstacle
     */
    public record Step(
            Action action,
            String resource,
            String namespace,
            String name,
            String path,
            long revision,
            long planned,
            ObjectNode patch,
            String detail) {
        boolean deletes() {
            return action == Action.DELETE || action == Action.DELETE_WITH_DATA;
        }

        String target() {
            return "%s \"%s\"%s"
                    .formatted(
                            resource,
                            name,
                            namespace.isEmpty() ? "" : " in namespace " + namespace);
        }
    }
}
