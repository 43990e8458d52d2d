package io.trireme.store.ratis.leader;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;

import java.io.IOException;
import java.util.Optional;

/** This member's part in its group, once it has one. */
public final class OwnDivision {
    private final RaftServer server;
    private final RaftGroup begun;
    private volatile boolean joined;

    /**
     * @param begun the group as this member begins with it
     * @param joined whether it is in it; else {@link #joined} says so later
     */
    public OwnDivision(RaftServer server, RaftGroup begun, boolean joined) {
        this.server = server;
        this.begun = begun;
        this.joined = joined;
    }

    public RaftServer server() {
        return server;
    }

    public RaftGroup begun() {
        return begun;
    }

    public RaftGroupId group() {
        return begun.getGroupId();
    }

    /** Where a member is, by the newest members in this one's log. */
    static Optional<String> findAddress(RaftServer.Division division, RaftPeerId member) {
        return Optional.ofNullable(
                        division.getRaftConf()
                                .getPeer(member, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER))
                .map(RaftPeer::getAddress);
    }

    /** As {@link #findAddress}, of one who must be a member. */
    public static String requireAddress(RaftServer.Division division, RaftPeerId member)
            throws IOException {
        return findAddress(division, member)
                .orElseThrow(() -> new IOException(member + " is not a member"));
    }

    /**
     * Keeps calls away from a member that starts or stops, for each of which Ratis would log an
     * error.
     *
     * @throws IOException if the server is not in that group, still reads its log, or stops
     */
    public static RaftServer.Division requireRunning(RaftServer server, RaftGroupId group)
            throws IOException {
        RaftServer.Division division = server.getDivision(group);
        // Not by its state: one whose log does not name it yet is STARTING until entries come.
        if (division.getInfo().getCurrentRole() == null) {
            throw new ServerNotReadyException(division.getMemberId() + " is still starting");
        }
        if (division.getInfo().getLifeCycleState().isClosingOrClosed()) {
            throw new ServerNotReadyException(division.getMemberId() + " is stopping");
        }
        return division;
    }

    /** What begins a request that one member sends another. */
    RaftRpcRequestProto requestHead(RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group()))
                .setCallId(CallId.getAndIncrement())
                .build();
    }

    /** The member is in the group from now on. */
    public void joined() {
        joined = true;
    }

    /**
     * @throws GroupMismatchException if this member is in no group yet; Ratis would hand out a
     *     division that is still being made, which answers questions with null pointers
     * @throws IOException if the member is stopping
     */
    public RaftServer.Division get() throws IOException {
        if (!joined) {
            throw new GroupMismatchException(server.getId() + " is in no group yet");
        }
        return server.getDivision(group());
    }
}
