package io.trireme.store.core;

import io.trireme.store.ClusterVersion;
import io.trireme.store.CompactionOutcome;
import io.trireme.store.LeaseOutcome;
import io.trireme.store.StoreException;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.auth.AuthOutcome;
import io.trireme.store.auth.AuthRefusal;

/** The answer to one {@link Command}. */
public sealed interface CommandOutcome {
    record Committed(TransactionOutcome outcome) implements CommandOutcome {}

    record Compacted(CompactionOutcome outcome) implements CommandOutcome {}

    record Leased(LeaseOutcome outcome) implements CommandOutcome {}

    /** An alarm is raised, so nothing was done: a put or a grant, which take space. */
    record NoSpace() implements CommandOutcome {}

    /**
     * @param changed false if the alarm was as wanted already
     */
    record AlarmSet(boolean changed) implements CommandOutcome {}

    record Attested() implements CommandOutcome {}

    /**
     * @param accepted false if the member takes part with another data folder
     */
    record Enrolled(boolean accepted) implements CommandOutcome {}

    /**
     * @param version the cluster version afterwards, which may be above the requested one
     */
    record VersionRaised(ClusterVersion version) implements CommandOutcome {}

    record AuthChanged(AuthOutcome outcome) implements CommandOutcome {}

    /** The caller may not do this; nothing was done. */
    record Denied(AuthRefusal refusal) implements CommandOutcome {}

    /**
     * Nothing was done: what stands with this command in the log is answered with so much that no
     * room was left for the answer to this one. It may be asked again.
     */
    record Crowded() implements CommandOutcome {}

    /** The command was applied, once, but its answer was too large to be kept. */
    record Unanswered() implements CommandOutcome {}

    /**
     * This outcome, if it tells what the command did.
     *
     * @throws StoreException if nothing was done for want of space, or the answer is not there
     */
    default CommandOutcome requireAnswer() {
        return switch (this) {
            case NoSpace _ -> throw new StoreException.NoSpace();
            case Crowded _ ->
                    throw new StoreException.Overloaded("too many large responses are in flight");
            case Unanswered _ ->
                    throw new StoreException.OutcomeUnknown(
                            "the response was too large to retain", null);
            case Committed _,
                    Compacted _,
                    Leased _,
                    AlarmSet _,
                    Attested _,
                    Enrolled _,
                    VersionRaised _,
                    AuthChanged _,
                    Denied _ ->
                    this;
        };
    }
}
