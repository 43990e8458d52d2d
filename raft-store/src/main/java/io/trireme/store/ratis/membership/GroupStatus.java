package io.trireme.store.ratis.membership;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import io.trireme.store.StoreStatus;
import io.trireme.store.core.StateHead;
import io.trireme.store.ratis.leader.LeaderHistory;
import io.trireme.store.ratis.leader.OwnDivision;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * What a Raft server knows of its group without asking anybody.
 *
 * @param silenceMillis who has not answered for so long is no successor
 */
public record GroupStatus(OwnDivision own, LeaderHistory history, long silenceMillis) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupStatus.class);

    /** Long enough for a restart, or for a follower to verify a large snapshot. */
    private static final long ABSENT_AFTER_MILLIS = 60_000;

    /** Voters and learners, told apart by their startup role, in the order of their ids. */
    public static List<RaftPeer> peers(RaftConfiguration members) {
        List<RaftPeer> peers = new ArrayList<>();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            for (RaftPeer peer : members.getAllPeers(role)) {
                // In the middle of a promotion a member is of both kinds.
                if (peers.stream().noneMatch(other -> other.getId().equals(peer.getId()))) {
                    peers.add(RaftPeer.newBuilder(peer).setStartupRole(role).build());
                }
            }
        }
        peers.sort(comparing(peer -> peer.getId().toString()));
        return peers;
    }

    /** All members, as this one knows them; none once it is stopping. */
    public List<RaftPeer> peers() {
        try {
            return peers(division().getRaftConf());
        } catch (GroupMismatchException e) {
            LOG.debug("the member is in no group yet", e);
            return List.copyOf(own.begun().getPeers());
        } catch (IOException e) {
            LOG.debug("the member is stopping", e);
            return List.of();
        }
    }

    /**
     * Reads this member's role. Ratis takes no lock for that, and fails an assertion if the leader
     * steps down meanwhile. It changes the role before the term, so a second reading finds a
     * follower.
     */
    public static RoleInfoProto readRole(Supplier<RoleInfoProto> ratis) {
        try {
            return ratis.get();
        } catch (IllegalStateException e) {
            LOG.debug("the role changed while it was read", e);
            return ratis.get();
        }
    }

    private static boolean votes(RaftConfiguration members, RaftPeerId id) {
        return members.getPeer(id, RaftPeerRole.FOLLOWER) != null;
    }

    private static RaftPeerId id(ServerRpcProto follower) {
        return RaftPeerId.valueOf(follower.getId().getId());
    }

    /** The voters that were heard of lately, the one whose log reaches furthest first. */
    public List<RaftPeerId> successors() throws IOException {
        DivisionInfo info = division().getInfo();
        RaftConfiguration members = division().getRaftConf();
        RoleInfoProto role = readRole(info::getRoleInfoProto);
        Map<String, Long> matches = matchIndices(info, role);
        return role.getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs() < silenceMillis)
                .map(GroupStatus::id)
                .filter(id -> votes(members, id))
                .sorted(comparingLong(id -> -matches.getOrDefault(id.toString(), -1L)))
                .toList();
    }

    /**
     * The lowest match index of the followers that responded within the last minute, or {@link
     * Long#MAX_VALUE} if there is none.
     */
    public long lowestMatchIndex() throws IOException {
        DivisionInfo info = division().getInfo();
        RoleInfoProto role = readRole(info::getRoleInfoProto);
        Map<String, Long> matches = matchIndices(info, role);
        return role.getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs() < ABSENT_AFTER_MILLIS)
                .mapToLong(follower -> matches.getOrDefault(id(follower).toString(), -1L))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** By member; empty if this one does not lead, or members are just being changed. */
    static Map<String, Long> matchIndices(DivisionInfo info, RoleInfoProto role) {
        Map<String, Long> matches = new TreeMap<>();
        // Null if leadership was lost in between. Both lists are in the order of the appenders.
        long[] indices = info.isLeader() ? info.getFollowerMatchIndices() : null;
        List<ServerRpcProto> followers = role.getLeaderInfo().getFollowerInfoList();
        if (indices != null && indices.length == followers.size()) {
            for (int i = 0; i < indices.length; i++) {
                matches.put(id(followers.get(i)).toString(), indices[i]);
            }
        }
        return matches;
    }

    public StoreStatus of(
            String self,
            long applied,
            StateHead head,
            long sizeBytes,
            Optional<String> fault,
            boolean closed) {
        try {
            RaftServer.Division division = division();
            DivisionInfo info = division.getInfo();
            RoleInfoProto role = readRole(info::getRoleInfoProto);
            long committed = division.getRaftLog().getLastCommittedIndex();
            return new StoreStatus(
                    self,
                    closed || fault.isPresent() ? StoreStatus.Role.STOPPED : role(info),
                    info.getCurrentTerm(),
                    Optional.ofNullable(info.getLeaderId()).map(RaftPeerId::toString),
                    lastContact(role),
                    applied,
                    Math.max(0, committed - applied),
                    head.revision(),
                    head.floor(),
                    sizeBytes,
                    fault,
                    peers(info, role, applied));
        } catch (IOException e) {
            boolean waits = e instanceof GroupMismatchException && !closed && fault.isEmpty();
            return new StoreStatus(
                    self,
                    waits ? StoreStatus.Role.STARTING : StoreStatus.Role.STOPPED,
                    0,
                    Optional.empty(),
                    Duration.ZERO,
                    applied,
                    0,
                    head.revision(),
                    head.floor(),
                    sizeBytes,
                    fault,
                    List.of());
        }
    }

    private static StoreStatus.Role role(DivisionInfo info) {
        if (info.getLifeCycleState() != LifeCycle.State.RUNNING) {
            return info.getLifeCycleState().isClosingOrClosed()
                    ? StoreStatus.Role.STOPPED
                    : StoreStatus.Role.STARTING;
        }
        return switch (info.getCurrentRole()) {
            case LEADER -> StoreStatus.Role.LEADER;
            case CANDIDATE -> StoreStatus.Role.CANDIDATE;
            case LISTENER -> StoreStatus.Role.LISTENER;
            case FOLLOWER, UNRECOGNIZED -> StoreStatus.Role.FOLLOWER;
        };
    }

    /** The time since the last contact with the leader or, on the leader, with a quorum. */
    public Duration lastContact(RoleInfoProto role) throws IOException {
        if (role.hasLeaderInfo()) {
            Duration age =
                    quorumContact(
                            division().getRaftConf(), role.getLeaderInfo().getFollowerInfoList());
            history.contact(age);
            return age;
        }
        return history.findContactAge().orElseGet(history::uptime);
    }

    /** During a membership change, a quorum is a majority of the old voters and of the new ones. */
    static Duration quorumContact(RaftConfiguration members, List<ServerRpcProto> followers) {
        return Duration.ofMillis(
                Math.max(
                        majorityContactMillis(members.getCurrentPeers(), followers),
                        majorityContactMillis(members.getPreviousPeers(), followers)));
    }

    private static long majorityContactMillis(
            Collection<RaftPeer> voters, List<ServerRpcProto> followers) {
        // The leader is not among the followers, and keeps its 0.
        long[] elapsed = new long[voters.size()];
        int next = 0;
        for (RaftPeer voter : voters) {
            for (ServerRpcProto follower : followers) {
                if (follower.getId().getId().equals(voter.getId().toByteString())) {
                    elapsed[next] = follower.getLastRpcElapsedTimeMs();
                }
            }
            next++;
        }
        Arrays.sort(elapsed);
        return voters.isEmpty() ? 0 : elapsed[elapsed.length / 2];
    }

    private List<StoreStatus.Peer> peers(DivisionInfo info, RoleInfoProto role, long applied)
            throws IOException {
        Map<String, Long> matches = matchIndices(info, role);
        if (info.isLeader()) {
            matches.put(own.server().getId().toString(), applied);
        }
        return peers(division().getRaftConf()).stream()
                .map(peer ->
                        new StoreStatus.Peer(
                                peer.getId().toString(),
                                peer.getAddress(),
                                Optional.ofNullable(matches.get(peer.getId().toString()))))
                .toList();
    }

    private RaftServer.Division division() throws IOException {
        return own.get();
    }
}
