package io.trireme.store.ratis.transport;

import io.trireme.store.Bytes;
import io.trireme.store.health.HealthMessage;
import io.trireme.store.ratis.transport.Call.Codec;

import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoReplyProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupListReplyProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TransferLeadershipRequestProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.GroupListReply;
import org.apache.ratis.protocol.GroupListRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

import java.io.IOException;
import java.util.function.Function;

/** All that members ask of each other, in Ratis' own messages where it has some. */
public final class Calls {
    private static final Codec<Bytes> BYTES = Codec.of(Bytes::array, Bytes::wrap);
    private static final Codec<RaftClientReply> CLIENT_REPLY =
            proto(
                    RaftClientReplyProto.parser(),
                    ClientProtoUtils::toRaftClientReplyProto,
                    ClientProtoUtils::toRaftClientReply);

    public static final Call<AppendEntriesRequestProto, AppendEntriesReplyProto> APPEND_ENTRIES =
            new Call<>(
                    1,
                    proto(AppendEntriesRequestProto.parser()),
                    proto(AppendEntriesReplyProto.parser()));

    public static final Call<RequestVoteRequestProto, RequestVoteReplyProto> REQUEST_VOTE =
            new Call<>(
                    2,
                    proto(RequestVoteRequestProto.parser()),
                    proto(RequestVoteReplyProto.parser()));

    public static final Call<InstallSnapshotRequestProto, InstallSnapshotReplyProto>
            INSTALL_SNAPSHOT =
                    new Call<>(
                            3,
                            proto(InstallSnapshotRequestProto.parser()),
                            proto(InstallSnapshotReplyProto.parser()));

    public static final Call<StartLeaderElectionRequestProto, StartLeaderElectionReplyProto>
            START_ELECTION =
                    new Call<>(
                            4,
                            proto(StartLeaderElectionRequestProto.parser()),
                            proto(StartLeaderElectionReplyProto.parser()));

    /** An entry for the leader's log. */
    public static final Call<RaftClientRequest, RaftClientReply> PROPOSE =
            new Call<>(
                    5,
                    proto(
                            RaftClientRequestProto.parser(),
                            ClientProtoUtils::toRaftClientRequestProto,
                            ClientProtoUtils::toRaftClientRequest),
                    CLIENT_REPLY);

    /** A member's term and role, for a linearizable read (docs/decisions/write-path.md). */
    public static final Call<RaftRpcRequestProto, Bytes> STANDING =
            new Call<>(6, proto(RaftRpcRequestProto.parser()), BYTES);

    public static final Call<GroupListRequest, GroupListReply> LIST_GROUPS =
            new Call<>(
                    7,
                    proto(
                            GroupListRequestProto.parser(),
                            ClientProtoUtils::toGroupListRequestProto,
                            ClientProtoUtils::toGroupListRequest),
                    proto(
                            GroupListReplyProto.parser(),
                            ClientProtoUtils::toGroupListReplyProto,
                            ClientProtoUtils::toGroupListReply));

    public static final Call<GroupInfoRequest, GroupInfoReply> DESCRIBE_GROUP =
            new Call<>(
                    8,
                    proto(
                            GroupInfoRequestProto.parser(),
                            ClientProtoUtils::toGroupInfoRequestProto,
                            ClientProtoUtils::toGroupInfoRequest),
                    proto(
                            GroupInfoReplyProto.parser(),
                            ClientProtoUtils::toGroupInfoReplyProto,
                            ClientProtoUtils::toGroupInfoReply));

    public static final Call<SetConfigurationRequest, RaftClientReply> CHANGE_MEMBERS =
            new Call<>(
                    9,
                    proto(
                            SetConfigurationRequestProto.parser(),
                            ClientProtoUtils::toSetConfigurationRequestProto,
                            ClientProtoUtils::toSetConfigurationRequest),
                    CLIENT_REPLY);

    public static final Call<TransferLeadershipRequest, RaftClientReply> TRANSFER_LEADERSHIP =
            new Call<>(
                    10,
                    proto(
                            TransferLeadershipRequestProto.parser(),
                            ClientProtoUtils::toTransferLeadershipRequestProto,
                            ClientProtoUtils::toTransferLeadershipRequest),
                    CLIENT_REPLY);

    /** The cluster versions that the named member supports. */
    public static final Call<String, MemberVersion> VERSION =
            new Call<>(
                    11,
                    BYTES.map(Bytes::utf8, Bytes::toUtf8),
                    Codec.of(MemberVersion::encode, MemberVersion::decode));

    /** A status report of the program that embeds the member; empty if it has none. */
    public static final Call<Bytes, Bytes> REPORT = new Call<>(12, BYTES, BYTES);

    /** A health probe (docs/decisions/health.md). */
    public static final Call<HealthMessage, HealthMessage> HEALTH =
            new Call<>(
                    13,
                    Codec.of(HealthMessage::encode, HealthMessage::decode),
                    Codec.of(HealthMessage::encode, HealthMessage::decode));

    /** A comparison of histories, also between clusters (docs/decisions/history.md). */
    public static final Call<HistoryMessage, HistoryMessage> HISTORY =
            new Call<>(
                    14,
                    Codec.of(HistoryMessage::encode, HistoryMessage::decode),
                    Codec.of(HistoryMessage::encode, HistoryMessage::decode));

    private Calls() {}

    private static <P extends MessageLite, T> Codec<T> proto(
            Parser<P> parser, Function<T, P> to, Function<P, T> from) {
        return proto(parser).map(to, from);
    }

    private static <T extends MessageLite> Codec<T> proto(Parser<T> parser) {
        return new Codec<>(
                message -> new OutgoingFrame.Body(message.getSerializedSize(), message::writeTo),
                bytes -> parse(parser, bytes));
    }

    /** The message's byte strings share the array, so keeping one of them keeps all of it. */
    private static <T> T parse(Parser<T> parser, byte[] bytes) throws IOException {
        var in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        in.enableAliasing(true);
        T message = parser.parseFrom(in);
        in.checkLastTagWas(0);
        return message;
    }
}
