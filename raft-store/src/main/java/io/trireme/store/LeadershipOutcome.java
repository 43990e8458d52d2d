package io.trireme.store;

/** The result of a leadership transfer. */
public sealed interface LeadershipOutcome {
    /** The target member is the leader. */
    record Moved() implements LeadershipOutcome {}

    /** This member is not the leader, so it cannot transfer leadership. */
    record NotLeader() implements LeadershipOutcome {}

    /** There is no such member. */
    record NoSuchMember() implements LeadershipOutcome {}

    /** The target member did not take over in time; it may be down or far behind. */
    record NotTaken() implements LeadershipOutcome {}
}
