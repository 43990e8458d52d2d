package io.trireme.store.ratis.membership;

import io.trireme.store.Members.Candidate;
import io.trireme.store.Members.Member;
import io.trireme.store.ratis.files.StoredPeers;

import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeer;

import java.util.Optional;

/** Who is found at the address of a new member; pure. */
sealed interface JoinProbe {
    /** One who waits to be taken in. */
    record Waiting(Member member) implements JoinProbe {}

    /**
     * @param sentence why not, for an operator
     */
    record NotWaiting(String sentence) implements JoinProbe {}

    /**
     * @param reply what the server at the candidate's address says of itself
     * @param leader of the group that is to take it in, if it has one
     */
    static JoinProbe of(GroupInfoReply reply, Candidate candidate, Optional<RaftPeer> leader) {
        RaftPeer self = StoredPeers.peer(reply.getRoleInfoProto().getSelf(), RaftPeerRole.LISTENER);
        String id = self.getId().toString();
        if (candidate.id().isPresent() && !candidate.id().get().equals(id)) {
            return new NotWaiting(
                    "the server at %s is %s, not %s"
                            .formatted(candidate.address(), id, candidate.id().get()));
        }
        if (reply.getConf().map(RaftConfigurationProto::getPeersCount).orElse(0) > 0
                && !follows(reply, leader)) {
            return new NotWaiting(
                    ("%s at %s is not waiting to join: it already belongs to a cluster;"
                                    + " start it with an empty data directory and join: true")
                            .formatted(id, candidate.address()));
        }
        return new Waiting(
                new Member(
                        id,
                        candidate.address(),
                        Optional.ofNullable(self.getDataStreamAddress()),
                        candidate.learner()));
    }

    /**
     * Whether what a candidate has is from this group's leader: it is being taken in, or was until
     * the leader lost sight of it, and goes on from there.
     */
    private static boolean follows(GroupInfoReply reply, Optional<RaftPeer> leader) {
        RaftPeerProto followed = reply.getRoleInfoProto().getFollowerInfo().getLeaderInfo().getId();
        return leader.filter(peer ->
                        peer.getId().toByteString().equals(followed.getId())
                                && peer.getAddress().equals(followed.getAddress()))
                .isPresent();
    }
}
