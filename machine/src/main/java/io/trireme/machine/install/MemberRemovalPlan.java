package io.trireme.machine.install;

import java.util.List;

/** The way in which a server can leave its cluster without costing it the quorum. */
enum MemberRemovalPlan {
    /** An earlier run or an operator has removed it, or it never joined. */
    NOT_A_MEMBER,
    /** Its data is the cluster's only copy. */
    LAST_SERVER,
    /** The others are a quorum, so it can shut down gracefully and transfer all leadership. */
    STOP_THEN_REMOVE,
    /** Its vote is needed for its own removal. */
    REMOVE_THEN_STOP,
    /** The remaining voters that are ready would not be a quorum. */
    NO_QUORUM;

    /** A member, and whether its server is ready. */
    record Peer(String name, boolean voter, boolean ready) {}

    static MemberRemovalPlan of(String self, List<Peer> members) {
        if (members.stream().noneMatch(member -> member.name().equals(self))) {
            return NOT_A_MEMBER;
        }
        long voters = members.stream().filter(Peer::voter).count();
        var others =
                members.stream()
                        .filter(member -> member.voter() && !member.name().equals(self))
                        .toList();
        long ready = others.stream().filter(Peer::ready).count();
        if (others.isEmpty()) {
            return voters == 0 ? NO_QUORUM : LAST_SERVER;
        }
        if (ready > voters / 2) {
            return STOP_THEN_REMOVE;
        }
        return ready > others.size() / 2 ? REMOVE_THEN_STOP : NO_QUORUM;
    }
}
