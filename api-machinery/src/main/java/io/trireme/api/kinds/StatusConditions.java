package io.trireme.api.kinds;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The list {@code conditions} in the status of an object, of any kind. */
public final class StatusConditions {
    private StatusConditions() {}

    /** Whether an object has a condition that says True. */
    public static boolean isTrue(ObjectNode object, String type) {
        return Fields.objects(object, "status", "conditions").stream()
                .anyMatch(one ->
                        Fields.text(one, "type").equals(type)
                                && Fields.text(one, "status").equals("True"));
    }

    /**
     * Sets a condition. One of its type is replaced in its place, and keeps its time unless its
     * status changes.
     *
     * @param condition whole, with {@code lastTransitionTime}; belongs to the status afterwards
     */
    public static void set(ObjectNode status, ObjectNode condition) {
        var list =
                status.get("conditions") instanceof ArrayNode there
                        ? there
                        : status.putArray("conditions");
        String type = Fields.text(condition, "type");
        for (int i = 0; i < list.size(); i++) {
            var present = list.get(i);
            if (present.path("type").asString("").equals(type)) {
                if (present.path("status").equals(condition.path("status"))) {
                    condition.set("lastTransitionTime", present.get("lastTransitionTime"));
                }
                list.set(i, condition);
                return;
            }
        }
        list.add(condition);
    }
}
