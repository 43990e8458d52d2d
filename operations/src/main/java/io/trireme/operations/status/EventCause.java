package io.trireme.operations.status;

/** The cause of an event, as a code for programs and a sentence for people. */
record EventCause(String code, String message) {
    ClusterEvent toEvent(
            ClusterView view, boolean shared, String type, ClusterEvent.Subject subject) {
        return new ClusterEvent(view.time(), view.self(), shared, type, subject, code, message);
    }
}
