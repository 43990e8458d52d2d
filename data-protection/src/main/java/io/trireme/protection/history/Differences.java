package io.trireme.protection.history;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The fields that the cluster changed when it created an object again. */
final class Differences {
    private static final int FIELDS_MAX = 10;

    private Differences() {}

    /**
     * Returns the first fields in which a created object differs from the archived one, as after a
     * webhook or a new default. A field that was left out of the request does not count.
     */
    static List<String> of(JsonNode archived, JsonNode sent, JsonNode created) {
        var found = new ArrayList<String>();
        for (String field : names(sent, created)) {
            if (!field.equals("metadata") && !field.equals("status")) {
                compare(field, archived.path(field), sent.path(field), created.path(field), found);
            }
        }
        return found;
    }

    private static void compare(
            String path, JsonNode archived, JsonNode sent, JsonNode created, List<String> found) {
        if (found.size() == FIELDS_MAX || (sent.isMissingNode() && !archived.isMissingNode())) {
            return;
        }
        if (sent.isObject() && created.isObject()) {
            for (String name : names(sent, created)) {
                compare(
                        path + "." + name,
                        archived.path(name),
                        sent.path(name),
                        created.path(name),
                        found);
            }
        } else if (sent.isArray() && created.isArray() && sent.size() == created.size()) {
            for (int i = 0; i < sent.size(); i++) {
                if (!sent.get(i).equals(created.get(i))) {
                    compare(
                            path + "[" + i + "]",
                            archived.path(i),
                            sent.get(i),
                            created.get(i),
                            found);
                }
            }
        } else if (!sent.equals(created)) {
            found.add(path);
        }
    }

    private static Set<String> names(JsonNode one, JsonNode other) {
        var names = new TreeSet<>(one.propertyNames());
        names.addAll(other.propertyNames());
        return names;
    }
}
