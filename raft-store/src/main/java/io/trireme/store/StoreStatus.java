package io.trireme.store;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * This member's local view of the Raft group.
 *
 * @param self this member's id
 * @param leader the leader's id, if one is known
 * @param lastContact the time since the last contact with a quorum (on the leader) or with the
 *     leader (on others); since the start if there was none
 * @param appliedIndex the index of the last log entry that this member has applied
 * @param lag the number of committed entries that this member knows of and has not applied
 * @param fault one sentence on why this member stopped itself; empty on a healthy member
 * @param peers all members; only the leader knows the others' lag and applied index
 */
public record StoreStatus(
        String self,
        Role role,
        long term,
        Optional<String> leader,
        Duration lastContact,
        long appliedIndex,
        long lag,
        Revision revision,
        Revision compactionFloor,
        long sizeBytes,
        Optional<String> fault,
        List<Peer> peers) {

    /** A member's role in the Raft group. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        LISTENER,
        STARTING,
        STOPPED
    }

    /** Another member. {@code matchIndex} is empty where unknown. */
    public record Peer(String id, String address, Optional<Long> matchIndex) {}
}
