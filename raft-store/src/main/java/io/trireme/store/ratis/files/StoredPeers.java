package io.trireme.store.ratis.files;

import io.trireme.store.Members.Member;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Members in Ratis' words, and those that its last committed configuration on disk names. */
public final class StoredPeers {
    /**
     * The amount that a repair's change adds to the count of membership changes. An operator's
     * change adds 1, so the remainder counts only those.
     */
    public static final int CHANGE_STEP = 1024;

    private StoredPeers() {}

    /**
     * The members of the configuration that a member has seen committed last; empty if it has seen
     * none. Ratis would pass over a damaged file and take the members that it is started with.
     */
    public static Optional<List<RaftPeer>> read(Path group) throws IOException {
        Path file = group.resolve("current").resolve("raft-meta.conf");
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            var entry = LogEntryProto.parseFrom(in);
            if (!entry.hasConfigurationEntry()
                    || entry.getConfigurationEntry().getPeersCount() == 0) {
                throw new DataFolderException(
                        "the raft log is damaged: " + file + ": it names no members");
            }
            return Optional.of(peers(entry.getConfigurationEntry()));
        } catch (IOException e) {
            throw new DataFolderException(
                    "the raft log is damaged: " + file + ": it cannot be read: " + e.getMessage(),
                    e);
        }
    }

    /** As {@link #read}, but none if the file is missing or damaged. */
    public static List<RaftPeer> readIfWhole(Path group) {
        try {
            return read(group).orElse(List.of());
        } catch (IOException | DataFolderException _) {
            return List.of();
        }
    }

    /** Voters and learners of a configuration, told apart by their startup role. */
    public static List<RaftPeer> peers(RaftConfigurationProto configuration) {
        List<RaftPeer> peers = new ArrayList<>();
        configuration.getPeersList().forEach(peer -> peers.add(peer(peer, RaftPeerRole.FOLLOWER)));
        configuration
                .getListenersList()
                .forEach(peer -> peers.add(peer(peer, RaftPeerRole.LISTENER)));
        return peers;
    }

    public static RaftPeer peer(RaftPeerProto proto, RaftPeerRole role) {
        var peer =
                RaftPeer.newBuilder()
                        .setId(RaftPeerId.valueOf(proto.getId()))
                        .setAddress(proto.getAddress())
                        .setPriority(proto.getPriority())
                        .setStartupRole(role);
        if (!proto.getDataStreamAddress().isEmpty()) {
            peer.setDataStreamAddress(proto.getDataStreamAddress());
        }
        return peer.build();
    }

    public static RaftPeer peer(String id, String address) {
        return RaftPeer.newBuilder().setId(id).setAddress(address).build();
    }

    /** The number of membership changes, which is every member's priority. */
    public static int changes(Collection<RaftPeer> peers) {
        return peers.stream().mapToInt(RaftPeer::getPriority).max().orElse(0);
    }

    public static RaftPeer peer(Member member, int priority) {
        var peer =
                RaftPeer.newBuilder()
                        .setId(member.id())
                        .setAddress(member.address())
                        .setPriority(priority)
                        .setStartupRole(
                                member.learner() ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER);
        // Ratis' data streams are off here, so the field is free for the door.
        member.clientUrl().ifPresent(peer::setDataStreamAddress);
        return peer.build();
    }

    /** What Ratis keeps of a member. */
    public static Member member(RaftPeer peer) {
        return new Member(
                peer.getId().toString(),
                peer.getAddress(),
                Optional.ofNullable(peer.getDataStreamAddress()).filter(url -> !url.isEmpty()),
                peer.getStartupRole() == RaftPeerRole.LISTENER);
    }

    /**
     * The change from the present members to others.
     *
     * @param step 1 for an operator's change, or {@link #CHANGE_STEP}
     */
    public static SetConfigurationRequest.Arguments change(
            RaftConfigurationProto current, List<Member> members, int step) {
        List<RaftPeer> peers = peers(current);
        int changes = Math.addExact(changes(peers), step);
        return SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(withRole(peers, RaftPeerRole.FOLLOWER))
                .setListenersInCurrentConf(withRole(peers, RaftPeerRole.LISTENER))
                .setServersInNewConf(peers(members, false, changes))
                .setListenersInNewConf(peers(members, true, changes))
                .build();
    }

    private static List<RaftPeer> withRole(List<RaftPeer> peers, RaftPeerRole role) {
        return peers.stream().filter(peer -> peer.getStartupRole() == role).toList();
    }

    private static List<RaftPeer> peers(List<Member> members, boolean learners, int priority) {
        return members.stream()
                .filter(member -> member.learner() == learners)
                .map(member -> peer(member, priority))
                .toList();
    }
}
