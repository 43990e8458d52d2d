package io.trireme.store.ratis.membership;

import io.trireme.store.Members.Member;
import io.trireme.store.ratis.files.StoredPeers;

import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeer;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The group as its leader sees it.
 *
 * @param leader its id
 * @param silent members that have not answered the leader lately
 * @param lag by member, how many committed entries it was not known to have committed; without
 *     those of which the leader knows nothing
 */
record GroupView(String leader, List<Member> members, Set<String> silent, Map<String, Long> lag) {
    GroupView {
        members = List.copyOf(members);
        silent = Collections.unmodifiableSet(new TreeSet<>(silent));
        lag = Collections.unmodifiableMap(new TreeMap<>(lag));
    }

    /** Empty if the member does not lead, or another change is under way. */
    static Optional<GroupView> of(
            RaftPeer leader, GroupInfoReply reply, Duration silence, Predicate<RaftPeer> responds) {
        RaftConfigurationProto conf = reply.getConf().orElseThrow();
        if (!reply.getRoleInfoProto().hasLeaderInfo() || conf.getOldPeersCount() > 0) {
            return Optional.empty();
        }
        Set<String> silent = new TreeSet<>();
        for (ServerRpcProto follower :
                reply.getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
            if (follower.getLastRpcElapsedTimeMs() > silence.toMillis()) {
                silent.add(follower.getId().getId().toStringUtf8());
            }
        }
        List<RaftPeer> peers = StoredPeers.peers(conf);
        // The leader misses who is gone only after a while, and a wrong change cannot be undone.
        peers.stream()
                .filter(peer -> !silent.contains(peer.getId().toString()))
                .filter(peer -> !responds.test(peer))
                .forEach(peer -> silent.add(peer.getId().toString()));
        return Optional.of(
                new GroupView(
                        leader.getId().toString(),
                        peers.stream().map(StoredPeers::member).toList(),
                        silent,
                        lag(leader, reply)));
    }

    private static Map<String, Long> lag(RaftPeer leader, GroupInfoReply reply) {
        Map<String, Long> commits = new TreeMap<>();
        for (CommitInfoProto commit : reply.getCommitInfos()) {
            commits.put(commit.getServer().getId().toStringUtf8(), commit.getCommitIndex());
        }
        long committed = commits.getOrDefault(leader.getId().toString(), 0L);
        commits.replaceAll((_, index) -> Math.max(0, committed - index));
        return commits;
    }

    Optional<Member> find(String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    List<Member> voters() {
        return members.stream().filter(member -> !member.learner()).toList();
    }

    long learners() {
        return members.stream().filter(Member::learner).count();
    }

    boolean answers(Member member) {
        return !silent.contains(member.id());
    }

    /** Whether those that answer are a majority of these voters. */
    boolean quorumOf(Collection<Member> voters) {
        return voters.stream().filter(this::answers).count() > voters.size() / 2;
    }
}
