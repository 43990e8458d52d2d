package io.trireme.store;

import static java.util.Objects.requireNonNull;

import java.util.List;

/** The result of a membership change. */
public sealed interface MembershipOutcome {
    /**
     * The change was applied.
     *
     * @param member the affected member after the change; for a removal, before it
     * @param members all members after the change
     */
    record Changed(Members.Member member, List<Members.Member> members)
            implements MembershipOutcome {
        public Changed {
            requireNonNull(member, "member");
            members = List.copyOf(members);
        }
    }

    /**
     * The change was rejected, and nothing was changed.
     *
     * @param sentence the reason, for an operator
     */
    record Refused(Refusal refusal, String sentence) implements MembershipOutcome {
        public Refused {
            requireNonNull(refusal, "refusal");
            requireNonNull(sentence, "sentence");
        }
    }

    /** The reason why a change was rejected. */
    enum Refusal {
        NO_SUCH_MEMBER,
        MEMBER_EXISTS,
        ADDRESS_IN_USE,
        /** Only a learner can be promoted. */
        NOT_A_LEARNER,
        /** The learner is too far behind to vote. */
        NOT_IN_SYNC,
        TOO_MANY_LEARNERS,
        /** No voting member would remain. */
        NOT_ENOUGH_MEMBERS,
        /** The reachable members would not form a quorum. */
        UNHEALTHY,
        /** No server that can join this cluster is waiting at the new member's address. */
        NOT_WAITING
    }
}
