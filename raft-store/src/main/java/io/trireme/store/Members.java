package io.trireme.store;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Optional;

/**
 * Cluster membership. It changes one member at a time, with the agreement of the old and the new
 * majority (joint consensus, Raft §6). Any member serves these calls.
 *
 * <p>A change is rejected if the reachable members would not form a quorum afterwards. A change may
 * throw {@link StoreException.OutcomeUnknown}; check the member list then.
 */
public interface Members {
    /** The maximum number of learners, as in etcd by default. */
    int LEARNERS_MAX = 1;

    /** Returns the members from this member's local state, ordered by ID. */
    List<Member> all();

    /**
     * Adds a server that is waiting to join, and returns once it has nearly caught up. For a large
     * state it receives a snapshot first, without a time limit. An interrupt throws {@link
     * StoreException.OutcomeUnknown}: the member may still be added.
     */
    MembershipOutcome add(Candidate candidate);

    /** Promotes a learner to a voting member. */
    MembershipOutcome promote(String id);

    /** Changes a member's peer address. */
    MembershipOutcome update(String id, String address);

    /** Removes a member permanently; its data directory cannot be reused. */
    MembershipOutcome remove(String id);

    /**
     * A view whose changes pass through the same checks and return the same outcomes, but are not
     * made.
     *
     * @throws UnsupportedOperationException if this implementation has none
     */
    default Members dryRun() {
        throw new UnsupportedOperationException("this store has no dry run of membership changes");
    }

    /**
     * A member.
     *
     * @param address its peer address, {@code host:port}
     * @param clientUrl its etcd API URL, if the cluster knows it
     * @param learner whether it is a non-voting member
     */
    record Member(String id, String address, Optional<String> clientUrl, boolean learner) {
        public Member {
            requireNonNull(id, "id");
            requireNonNull(address, "address");
            requireNonNull(clientUrl, "clientUrl");
        }
    }

    /**
     * A server to add.
     *
     * @param id the ID expected at the address; empty accepts any server that is waiting there
     * @param address {@code host:port}
     * @param learner whether it joins as a learner
     */
    record Candidate(Optional<String> id, String address, boolean learner) {
        public Candidate {
            requireNonNull(id, "id");
            requireNonNull(address, "address");
        }
    }
}
