package io.trireme.store.ratis.membership;

import com.google.common.util.concurrent.Futures;

import io.trireme.store.ratis.files.Enrollment;
import io.trireme.store.ratis.files.StoredPeers;

import org.apache.ratis.proto.RaftProtos.LogInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Asks whether a member with an empty folder, one of those that make the group, may vote. Until it
 * is known, this member has no group: it neither votes nor stands for election nor takes entries.
 *
 * <p>Where a group goes on, the member enrolls through its log, which is a test and set that a
 * quorum without this member commits: either it never took part, or it is refused. See
 * docs/decisions/membership.md.
 */
public final class Admission {
    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

    /**
     * A member that must not found its cluster waits so many rounds for a peer with data. Meanwhile
     * the other empty members see it, so they stop too.
     */
    private static final int EMPTY_ROUNDS_MAX = 100;

    private final String self;
    private final Enrollment enrollment;
    private final RaftGroupId group;
    private final List<RaftPeer> others;
    private final GroupAdmin admin;
    private FirstStart seen = new FirstStart.Wait(false);
    private List<FirstStart.Answer> answers = List.of();
    private int emptyRounds;

    /**
     * @param begun the group as those make it that are configured to, this member too
     */
    public Admission(String self, Enrollment enrollment, RaftGroup begun, GroupAdmin admin) {
        this.self = self;
        this.enrollment = enrollment;
        this.group = begun.getGroupId();
        this.others = begun.getPeers().stream().filter(peer -> !isSelf(peer)).toList();
        this.admin = admin;
    }

    /** What came of one round. */
    public enum Answer {
        UNKNOWN,
        ADMITTED,
        /** A majority has no data, so they and this member would found the group. */
        FOUNDS,
        /** They could have founded it many rounds ago, and no peer has had data since. */
        STAYS_EMPTY,
        /** It took part with another folder. */
        LOST,
        /** The group goes on without it. */
        REMOVED
    }

    /** Asks everybody once. */
    public Answer ask() throws InterruptedException {
        answers = askAll();
        FirstStart plan = FirstStart.plan(answers);
        if (!plan.equals(seen)) {
            seen = plan;
            LOG.atInfo()
                    .addKeyValue("member", self)
                    .addKeyValue("plan", plan)
                    .log("data directory is empty; asking peers whether this member is new");
        }
        if (answers.stream().anyMatch(FirstStart.Holding.class::isInstance)) {
            emptyRounds = 0;
        } else if ((emptyRounds > 0 || plan instanceof FirstStart.Found)
                && ++emptyRounds > EMPTY_ROUNDS_MAX) {
            return Answer.STAYS_EMPTY;
        }
        return switch (plan) {
            case FirstStart.Found _ -> Answer.FOUNDS;
            case FirstStart.Wait _ -> Answer.UNKNOWN;
            case FirstStart.Ask(var leader) -> enroll(leader);
        };
    }

    /** Whether peers hold entries, and none of them can say who leads. */
    public boolean missesLeader() {
        return seen instanceof FirstStart.Wait(boolean holding) && holding;
    }

    /** The peers that were of no use in the last round, and why. */
    public Map<String, String> silent() {
        Map<String, String> reasons = new TreeMap<>();
        for (int i = 0; i < answers.size(); i++) {
            if (answers.get(i) instanceof FirstStart.Silent(String why)) {
                reasons.put(others.get(i).getId() + " at " + others.get(i).getAddress(), why);
            }
        }
        return reasons;
    }

    private List<FirstStart.Answer> askAll() throws InterruptedException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Stream<Callable<FirstStart.Answer>> calls =
                    others.stream().map(peer -> () -> ask(peer));
            return threads.invokeAll(calls.toList()).stream().map(Futures::getUnchecked).toList();
        }
    }

    private FirstStart.Answer ask(RaftPeer peer) {
        try {
            List<RaftGroupId> groups = admin.groups(peer);
            if (groups.isEmpty()) {
                return new FirstStart.Empty();
            }
            return groups.contains(group)
                    ? answer(peer, admin.info(peer))
                    : new FirstStart.Silent(
                            "it belongs to another cluster: its cluster-id differs");
        } catch (IOException | RuntimeException e) {
            LOG.atDebug().addKeyValue("peer", peer).setCause(e).log("peer is not responding");
            return new FirstStart.Silent(PeerFailure.sentence(e));
        }
    }

    private FirstStart.Answer answer(RaftPeer peer, GroupInfoReply reply) {
        List<RaftPeer> members = StoredPeers.peers(reply.getConf().orElseThrow());
        if (members.stream().noneMatch(one -> votes(one, peer.getId()))) {
            // What it is part of is only itself.
            return new FirstStart.Silent("it is itself waiting to join a cluster");
        }
        RoleInfoProto role = reply.getRoleInfoProto();
        boolean leads = role.getRole() == RaftPeerRole.LEADER;
        ByteString leader = role.getFollowerInfo().getLeaderInfo().getId().getId();
        LogInfoProto log = reply.getLogInfoProto();
        if (!leads && leader.isEmpty() && !log.hasLastEntry() && !log.hasLastSnapshot()) {
            return new FirstStart.Empty();
        }
        return new FirstStart.Holding(
                members.stream()
                        .filter(one ->
                                leads
                                        ? one.getId().equals(peer.getId())
                                        : one.getId().toByteString().equals(leader))
                        .filter(one -> !isSelf(one))
                        .findFirst(),
                leads);
    }

    private Answer enroll(RaftPeer leader) {
        try {
            GroupInfoReply reply = admin.info(leader);
            if (reply.getRoleInfoProto().getRole() != RaftPeerRole.LEADER) {
                return Answer.UNKNOWN;
            }
            if (StoredPeers.peers(reply.getConf().orElseThrow()).stream()
                    .noneMatch(one -> votes(one, RaftPeerId.valueOf(self)))) {
                return Answer.REMOVED;
            }
            return admin.enroll(leader, enrollment.command(self)) ? Answer.ADMITTED : Answer.LOST;
        } catch (IOException | RuntimeException e) {
            LOG.atDebug()
                    .addKeyValue("leader", leader)
                    .setCause(e)
                    .log("the leader did not respond");
            return Answer.UNKNOWN;
        }
    }

    private boolean isSelf(RaftPeer peer) {
        return peer.getId().equals(RaftPeerId.valueOf(self));
    }

    private static boolean votes(RaftPeer member, RaftPeerId id) {
        return member.getId().equals(id) && member.getStartupRole() == RaftPeerRole.FOLLOWER;
    }
}
