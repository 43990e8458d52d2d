package io.trireme.operations.status;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.Optional;

/**
 * One entry of {@code /trireme/v1/events}. Peers exchange it in JSON, like {@link ServerReport}.
 *
 * @param observer the server that recorded it
 * @param shared whether only its observer records it, so that the other servers copy it
 */
record ClusterEvent(
        Instant time,
        String observer,
        boolean shared,
        String type,
        Subject subject,
        String cause,
        String message) {
    static final String ELECTION = "election";

    /** The leadership or the server that an event is about. */
    record Subject(
            Optional<String> role,
            Optional<String> from,
            Optional<String> to,
            long term,
            Optional<String> token) {}

    ObjectNode toJson(long id) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("id", Long.toString(id))
                .put("time", time.toString())
                .put("type", type)
                .put("role", subject.role().orElse(null))
                .put("from", subject.from().orElse(null))
                .put("to", subject.to().orElse(null))
                .put("term", subject.term())
                .put("token", subject.token().orElse(null))
                .put("cause", cause)
                .put("message", message)
                .put("observer", observer);
    }
}
