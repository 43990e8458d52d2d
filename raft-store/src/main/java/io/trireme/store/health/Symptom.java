package io.trireme.store.health;

/**
 * The reason why a member is unhealthy.
 *
 * @param cause in an operator's words, without the member's name
 */
public record Symptom(Kind kind, String cause) {
    /** A state with a wrong hash. It still explains a member after that has stopped. */
    public static final Symptom DAMAGED =
            new Symptom(
                    Kind.APPLY,
                    "its state is damaged; it repairs itself from its peers when it restarts, or its log says why not");

    /** Another history. It too explains a member that has stopped. */
    public static final Symptom DIFFERS =
            new Symptom(
                    Kind.APPLY,
                    "its data differs from its peers'; keep its data with `trireme recover` there, or theirs with `trireme leave --force` and a new join");

    /** The part that makes no progress. */
    public enum Kind {
        DISK,
        APPLY,
        CPU,
        NETWORK
    }
}
