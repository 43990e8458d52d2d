package io.trireme.store.ratis.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;

import io.trireme.store.ClusterVersion;
import io.trireme.store.memory.InMemoryStore;
import io.trireme.store.ratis.TestGroup;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DiskSpace;
import io.trireme.store.ratis.history.HistoryGuard;
import io.trireme.store.ratis.log.LogDirectory;
import io.trireme.store.ratis.log.LogDisk;
import io.trireme.store.ratis.log.LogInstallation;
import io.trireme.store.ratis.metrics.StoreMetrics;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Assertions;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** The first of three members, of Ratis and the log alone, to which a test speaks as its leader. */
final class TestFollower implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMillis(500);
    private static final ClientId CLIENT = ClientId.randomId();

    private final StoreConfig config;
    private final RaftGroup group;
    private RaftGroup first;
    private RaftServer server;

    TestFollower(Path folder) {
        var peers = new TestGroup(folder, StoreLimits.DEFAULT, 3);
        config = peers.config(peers.ids().getFirst());
        group = RaftSettings.group(config, Optional.empty());
        first = group;
    }

    /** A state machine that only installs the log. */
    static class Machine extends BaseStateMachine {
        final StoreMetrics metrics =
                new StoreMetrics(new MetricRegistry(), () -> 0, () -> new DiskSpace(0, 0));

        LogDisk disk(RaftStorage storage) {
            return new LogDirectory(storage.getStorageDir().getCurrentDir().toPath());
        }

        @Override
        public void initialize(RaftServer server, RaftGroupId id, RaftStorage storage)
                throws IOException {
            super.initialize(server, id, storage);
            LogInstallation.install(server.getDivision(id), disk(storage), metrics);
        }
    }

    StoreConfig config() {
        return config;
    }

    RaftPeer self() {
        return group.getPeer(RaftPeerId.valueOf(config.self()));
    }

    List<RaftPeer> all() {
        return List.copyOf(group.getPeers());
    }

    /** The members that it knows of until an entry names others; before it is built. */
    void beginWith(List<RaftPeer> members) {
        first = RaftGroup.valueOf(group.getGroupId(), members);
    }

    RaftProperties properties() {
        return RaftSettings.properties(config, DataFolder.open(config));
    }

    AppendGuard start(RaftProperties properties) throws IOException {
        AppendGuard guarded = build(properties, new Machine());
        server.start();
        return guarded;
    }

    AppendGuard build(RaftProperties properties, Machine stateMachine) throws IOException {
        server =
                RaftServer.newBuilder()
                        .setServerId(self().getId())
                        .setGroup(first)
                        .setProperties(properties)
                        .setParameters(
                                RpcParts.of(
                                                config,
                                                stateMachine.metrics,
                                                () -> ClusterVersion.CURRENT,
                                                false,
                                                new HistoryGuard(
                                                        config,
                                                        DataFolder.open(config),
                                                        new InMemoryStore().history(),
                                                        Assertions::fail))
                                        .parameters())
                        .setOption(RaftStorage.StartupOption.FORMAT)
                        .setStateMachine(stateMachine)
                        .build();
        return new AppendGuard(server, LIMIT, () -> false);
    }

    RaftServer server() {
        return server;
    }

    RaftServer.Division division() throws IOException {
        return server.getDivision(group.getGroupId());
    }

    static AppendEntriesReplyProto success(CompletableFuture<AppendEntriesReplyProto> reply)
            throws Exception {
        assertEquals(AppendResult.SUCCESS, reply.get().getResult(), reply.get()::toString);
        return reply.get();
    }

    /** Of the term's own leader, from the first index on. */
    AppendEntriesRequestProto entries(long term, long last) {
        var leader = group.getPeers().stream().skip(term).findFirst().orElseThrow();
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(
                        RaftRpcRequestProto.newBuilder()
                                .setRequestorId(leader.getId().toByteString())
                                .setReplyId(RaftPeerId.valueOf(config.self()).toByteString())
                                .setRaftGroupId(
                                        RaftGroupIdProto.newBuilder()
                                                .setId(group.getGroupId().toByteString())))
                .setLeaderTerm(term)
                .setLeaderCommit(-1)
                .addAllEntries(
                        LongStream.rangeClosed(0, last).mapToObj(i -> entry(term, i)).toList())
                .build();
    }

    private static LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder()
                                .setClientId(CLIENT.toByteString())
                                .setLogData(ByteString.copyFromUtf8("entry " + index)))
                .build();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
