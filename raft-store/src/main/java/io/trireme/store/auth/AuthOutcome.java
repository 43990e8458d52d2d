package io.trireme.store.auth;

/** The result of an {@link AuthChange}. */
public sealed interface AuthOutcome {
    /**
     * The change is in effect.
     *
     * @param revision the current auth revision
     */
    record Done(long revision) implements AuthOutcome {}

    /** Nothing changed. */
    record Refused(AuthRefusal refusal) implements AuthOutcome {}
}
