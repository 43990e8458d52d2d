package io.trireme.store.health;

/**
 * The reason why a member is unhealthy.
 *
 * @param cause in an operator's words, without the member's name
 */
public record Symptom(Kind kind, String cause) {
    /** The part that makes no progress. */
    public enum Kind {
        DISK,
        APPLY,
        CPU,
        NETWORK
    }
}
