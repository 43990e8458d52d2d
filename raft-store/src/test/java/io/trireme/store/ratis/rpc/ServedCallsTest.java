package io.trireme.store.ratis.rpc;

import static io.trireme.store.ratis.Fakes.fake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.store.ClusterVersion;
import io.trireme.store.memory.InMemoryStore;
import io.trireme.store.ratis.TestGroup;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DiskSpace;
import io.trireme.store.ratis.history.HistoryGuard;
import io.trireme.store.ratis.metrics.StoreMetrics;
import io.trireme.store.ratis.transport.Call;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerProtocol;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupListRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** What other members reach of a leader that this test makes up. */
class ServedCallsTest {
    private static final RaftPeer A = peer("a", "a:1");
    private static final RaftPeer B = peer("b", "b:1");

    private RpcParts parts;
    private RaftGroupId group;
    private StoreServerRpc rpc;

    private static RaftPeer peer(String id, String address) {
        return RaftPeer.newBuilder().setId(id).setAddress(address).build();
    }

    @BeforeEach
    void listen(@TempDir Path folder) throws IOException {
        var members =
                ServerImplUtils.newRaftConfiguration(
                        List.of(A, B), List.of(), 0, List.of(), List.of());
        var division = fake(RaftServer.Division.class, Map.of("getRaftConf", members));
        var peers = new TestGroup(folder, StoreLimits.DEFAULT, 1);
        parts =
                RpcParts.of(
                        peers.config(peers.ids().getFirst()),
                        new StoreMetrics(new MetricRegistry(), () -> 0, () -> new DiskSpace(0, 0)),
                        () -> ClusterVersion.CURRENT,
                        false,
                        new HistoryGuard(
                                peers.config(peers.ids().getFirst()),
                                DataFolder.open(peers.config(peers.ids().getFirst())),
                                new InMemoryStore().history(),
                                Assertions::fail));
        group = PeerProtocol.groupId(parts.config());
        rpc =
                new StoreServerRpc(
                        fake(RaftServer.class, Map.of("getDivision", division, "getId", A.getId())),
                        parts);
        rpc.start();
    }

    @AfterEach
    void close() {
        rpc.close();
    }

    private <Q, R> R call(Call<Q, R> call, Q request) throws IOException {
        return parts.peers()
                .call(
                        NetUtils.address2String(rpc.getInetSocketAddress()),
                        call,
                        request,
                        Duration.ofSeconds(30));
    }

    @Test
    void whatCountsForAMajorityIsRefusedIfItIsMeantForAnotherMember() {
        var head =
                RaftRpcRequestProto.newBuilder()
                        .setReplyId(B.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group))
                        .build();
        List<Executable> calls =
                List.of(
                        () -> call(Calls.STANDING, head),
                        () ->
                                call(
                                        Calls.REQUEST_VOTE,
                                        RequestVoteRequestProto.newBuilder()
                                                .setServerRequest(head)
                                                .build()),
                        () ->
                                call(
                                        Calls.APPEND_ENTRIES,
                                        AppendEntriesRequestProto.newBuilder()
                                                .setServerRequest(head)
                                                .build()));

        for (Executable one : calls) {
            assertEquals(
                    "IOException: this is member a, not b",
                    assertThrows(IOException.class, one).getMessage());
        }
    }

    @Test
    void aServerOfAnotherClusterIsToldThisOnesGroup() throws IOException {
        var request =
                new GroupListRequest(ClientId.randomId(), A.getId(), RaftGroupId.randomId(), 1);

        assertEquals(List.of(group), call(Calls.LIST_GROUPS, request).getGroupIds());
    }

    /** The leader itself would take the change, and so fail otherwise. */
    @Test
    void aChangeThatWasPlannedOnOtherMembersIsRefused() {
        var change =
                new SetConfigurationRequest(
                        ClientId.randomId(),
                        RaftPeerId.valueOf("a"),
                        group,
                        1,
                        SetConfigurationRequest.Arguments.newBuilder()
                                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                                .setServersInCurrentConf(List.of(A, peer("b", "b:9")))
                                .setListenersInCurrentConf(List.of())
                                .setServersInNewConf(List.of(A))
                                .setListenersInNewConf(List.of())
                                .build());
        var refused = assertThrows(IOException.class, () -> call(Calls.CHANGE_MEMBERS, change));
        assertTrue(refused.getMessage().startsWith("SetConfigurationException"), refused::toString);
    }
}
