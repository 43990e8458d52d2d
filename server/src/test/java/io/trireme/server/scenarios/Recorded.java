package io.trireme.server.scenarios;

import java.util.List;

/** A line of a recorded history, with what stands below it. */
sealed interface Recorded {
    /** Seconds since the start of the scenario. */
    double at();

    /**
     * Something that was asked.
     *
     * @param verb create, merge-patch, strategic-patch, post or delete
     * @param name with the recording's placeholders
     * @param subresource empty for the object itself
     * @param body YAML for create, else JSON; may be empty
     */
    record Request(
            double at, String verb, String kind, String name, String subresource, String body)
            implements Recorded {
        String object() {
            return kind + "/" + name;
        }
    }

    /**
     * What the request before it was answered with, where that is of interest.
     *
     * @param text a message, or the Status as JSON
     */
    record Answer(double at, int status, String text) implements Recorded {}

    /**
     * An object that changed.
     *
     * @param type ADDED, MODIFIED or DELETED
     * @param fields as recorded: {@code spec.replicas = 4 (was 2)}
     */
    record Change(double at, String type, String kind, String name, List<String> fields)
            implements Recorded {
        public Change {
            fields = List.copyOf(fields);
        }

        String object() {
            return kind + "/" + name;
        }
    }

    /** What was done and is not shown otherwise. */
    record Note(double at, String text) implements Recorded {}
}
