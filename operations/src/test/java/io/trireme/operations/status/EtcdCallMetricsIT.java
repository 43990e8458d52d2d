package io.trireme.operations.status;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.config.pki.ClusterPki;
import io.trireme.store.etcd.EtcdConfig;
import io.trireme.store.etcd.EtcdServer;
import io.trireme.store.etcd.EtcdTls;
import io.trireme.store.etcd.wire.MaintenanceGrpc;
import io.trireme.store.etcd.wire.MoveLeaderRequest;
import io.trireme.store.etcd.wire.StatusRequest;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A door on loopback over a store in memory, and what is printed of its client's calls. */
@Timeout(120)
final class EtcdCallMetricsIT {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir private Path folder;
    private final InMemoryStore store = new InMemoryStore();
    private EtcdServer door;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws IOException {
        var pki = ClusterPki.openOrCreate(folder, Instant.now());
        pki.issueServer("a", List.of("127.0.0.1"));
        var files = pki.issueEtcdClient();
        var tls =
                new EtcdTls(files.ca(), folder.resolve("a-etcd.crt"), folder.resolve("a-etcd.key"));
        var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        door = EtcdServer.open(new EtcdConfig("metrics", bind, Map.of(), tls), store);
        var context =
                GrpcSslContexts.forClient()
                        .trustManager(files.ca().toFile())
                        .keyManager(files.certificate().toFile(), files.key().toFile());
        channel =
                NettyChannelBuilder.forAddress(door.address()).sslContext(context.build()).build();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        door.close();
        store.close();
    }

    @Test
    void callsAreCountedUnderEtcdsNamesAndLabels() {
        var client = MaintenanceGrpc.newBlockingStub(channel);
        long self = client.status(StatusRequest.getDefaultInstance()).getHeader().getMemberId();
        var _ = client.moveLeader(MoveLeaderRequest.newBuilder().setTargetID(self).build());
        var _ = client.moveLeader(MoveLeaderRequest.newBuilder().setTargetID(self).build());
        var unknown = MoveLeaderRequest.newBuilder().setTargetID(self + 1).build();
        assertThrows(StatusRuntimeException.class, () -> client.moveLeader(unknown));

        String labels =
                "grpc_method=\"MoveLeader\",grpc_service=\"etcdserverpb.Maintenance\","
                        + "grpc_type=\"unary\"";
        var expected =
                """
                grpc_server_started_total{LABELS} 3
                grpc_server_handled_total{LABELS,grpc_code="FailedPrecondition"} 1
                grpc_server_handled_total{LABELS,grpc_code="OK"} 2
                grpc_server_msg_received_total{LABELS} 3
                grpc_server_msg_sent_total{LABELS} 2
                """
                        .replace("LABELS", labels)
                        .lines()
                        .toList();
        // A call is counted as ended after its client has the answer.
        await().atMost(LIMIT).untilAsserted(() -> assertEquals(expected, lines("\"MoveLeader\"")));

        long received = door.metrics().receivedBytes();
        long sent = door.metrics().sentBytes();
        assertTrue(0 < received && received < sent, received + " and " + sent);
        assertEquals(
                List.of(
                        "etcd_network_client_grpc_received_bytes_total " + received,
                        "etcd_network_client_grpc_sent_bytes_total " + sent),
                lines("etcd_network_client_"));
    }

    private List<String> lines(String part) {
        var source = new EtcdCallMetrics(door.metrics());
        return PrometheusText.of(new LabelledMetrics(), new MetricRegistry(), List.of(source))
                .lines()
                .filter(line -> !line.startsWith("#") && line.contains(part))
                .toList();
    }
}
