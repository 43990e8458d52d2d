package io.trireme.store.ratis.membership;

import com.google.common.util.concurrent.Futures;

import io.trireme.store.Members;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.StoredPeers;
import io.trireme.store.ratis.transport.PeerClient;
import io.trireme.store.ratis.transport.PeerProtocol;
import io.trireme.store.ratis.transport.PeerTls;

import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;

/**
 * The Raft group as seen over the peer ports, for a server that is not a working member of it. One
 * thread uses it; any may close it.
 */
public final class RemoteGroup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteGroup.class);

    private final String self;
    private final PeerClient peers;
    private final GroupAdmin admin;

    /** The members' addresses. Responses add to them. */
    private final Set<String> addresses = new TreeSet<>();

    /**
     * @param known addresses of other members, in addition to the configured ones
     * @throws io.trireme.store.ratis.files.MemberStartException if the member's certificate cannot
     *     be used
     */
    public RemoteGroup(StoreConfig config, Collection<String> known) {
        this.self = config.self();
        this.peers = new PeerClient(PeerTls.read(config), config);
        this.admin =
                new GroupAdmin(PeerProtocol.groupId(config), peers, config.timeouts().attempt());
        addresses.addAll(known);
        config.peers()
                .forEach((id, address) -> {
                    if (!id.equals(config.self())) {
                        addresses.add(address.getHostString() + ":" + address.getPort());
                    }
                });
    }

    /** A leader and its description of the group. */
    record Leader(RaftPeer peer, GroupInfoReply reply) {
        static Optional<Leader> among(List<GroupInfoReply> replies) {
            return replies.stream()
                    .filter(RemoteGroup::leads)
                    .flatMap(reply ->
                            membersOf(reply).stream()
                                    .filter(peer -> peer.getId().equals(sender(reply)))
                                    .map(peer -> new Leader(peer, reply)))
                    .findFirst();
        }

        List<RaftPeer> members() {
            return membersOf(reply);
        }

        /** The number of membership changes, which is every member's priority. */
        int changes() {
            return StoredPeers.changes(members());
        }

        Optional<Members.Member> find(String id) {
            return members().stream()
                    .map(StoredPeers::member)
                    .filter(member -> member.id().equals(id))
                    .findFirst();
        }

        /**
         * The time since a follower's last response; empty if the leader does not replicate to it.
         */
        Optional<Duration> findSilence(String id) {
            return reply.getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                    .filter(follower -> follower.getId().getId().toStringUtf8().equals(id))
                    .map(follower -> Duration.ofMillis(follower.getLastRpcElapsedTimeMs()))
                    .findFirst();
        }
    }

    public boolean hasPeers() {
        return !addresses.isEmpty();
    }

    public PeerClient client() {
        return peers;
    }

    GroupAdmin admin() {
        return admin;
    }

    /**
     * Asks the members in parallel. It returns at a leader's response, so that a silent member
     * causes no delay.
     */
    List<GroupInfoReply> survey() throws InterruptedException {
        var replies = new ArrayList<GroupInfoReply>();
        var asked = new TreeSet<String>();
        var threads =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofVirtual().name("store-" + self + "-survey").factory());
        try {
            var calls = new ExecutorCompletionService<Optional<GroupInfoReply>>(threads);
            for (int done = 0;
                    done < addresses.size() && replies.stream().noneMatch(RemoteGroup::leads);
                    done++) {
                for (String address : addresses) {
                    if (asked.add(address)) {
                        var _ = calls.submit(() -> describe(address));
                    }
                }
                Futures.getUnchecked(calls.take())
                        .ifPresent(reply -> {
                            replies.add(reply);
                            membersOf(reply).forEach(peer -> addresses.add(peer.getAddress()));
                        });
            }
            return replies;
        } finally {
            threads.shutdownNow();
            threads.close();
        }
    }

    /**
     * Whether a member responds and recognizes the leader. A deposed leader has no quorum of those.
     */
    boolean follows(RaftPeer member, Leader leader) {
        RaftPeerId id = leader.peer().getId();
        return member.getId().equals(id)
                || describe(member.getAddress())
                        .filter(reply -> sender(reply).equals(member.getId()))
                        .map(reply ->
                                reply.getRoleInfoProto()
                                        .getFollowerInfo()
                                        .getLeaderInfo()
                                        .getId()
                                        .getId())
                        .equals(Optional.of(id.toByteString()));
    }

    private Optional<GroupInfoReply> describe(String address) {
        try {
            return Optional.of(admin.info(StoredPeers.peer("unknown", address)));
        } catch (IOException e) {
            LOG.atDebug()
                    .addKeyValue("peer", address)
                    .addKeyValue("reason", PeerFailure.sentence(e))
                    .log("peer is not responding");
            return Optional.empty();
        }
    }

    private static boolean leads(GroupInfoReply reply) {
        return reply.getRoleInfoProto().hasLeaderInfo();
    }

    private static RaftPeerId sender(GroupInfoReply reply) {
        return RaftPeerId.valueOf(reply.getRoleInfoProto().getSelf().getId());
    }

    static List<RaftPeer> membersOf(GroupInfoReply reply) {
        return reply.getConf().map(StoredPeers::peers).orElse(List.of());
    }

    @Override
    public void close() {
        peers.close();
    }
}
