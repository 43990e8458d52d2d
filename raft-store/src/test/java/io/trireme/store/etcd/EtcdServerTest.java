package io.trireme.store.etcd;

import static io.grpc.stub.ClientCalls.blockingUnaryCall;
import static io.trireme.store.etcd.Refused.assertRefused;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.etcd.wire.KVGrpc;
import io.trireme.store.etcd.wire.PutRequest;
import io.trireme.store.etcd.wire.RangeRequest;
import io.trireme.store.etcd.wire.RangeResponse;
import io.trireme.store.memory.InMemoryStore;
import io.trireme.store.ratis.TestAuthority;
import io.trireme.store.ratis.config.StoreTls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/** The door's port, for those who speak something else. */
@Timeout(60)
class EtcdServerTest {
    private static final int WAIT_MILLIS = 20_000;

    @TempDir Path folder;
    private final InMemoryStore store = new InMemoryStore();
    private EtcdTls client;
    private EtcdServer server;

    @BeforeEach
    void open() {
        var authority = new TestAuthority(folder, "etcd");
        client = tls(authority.issue("client"));
        var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        EtcdTls tls = tls(authority.issue("server"));
        var limits = EtcdLimits.DEFAULT.withAnswerBytesMax(8L << 20);
        server = EtcdServer.open(new EtcdConfig("test", anyPort, Map.of(), tls, limits), store);
    }

    private static EtcdTls tls(StoreTls files) {
        return new EtcdTls(files.authority(), files.certificate(), files.key());
    }

    @AfterEach
    void close() {
        server.close();
        store.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void whoSendsGarbageIsCutOff(long seed) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(server.address());
            assertCutOff(socket, seed);
        }
        assertServes();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void whoSendsGarbageInsideTlsIsCutOff(long seed) throws IOException {
        var tls =
                (JdkSslContext)
                        SslContextBuilder.forClient()
                                .sslProvider(SslProvider.JDK)
                                .trustManager(client.authority().toFile())
                                .keyManager(client.certificate().toFile(), client.key().toFile())
                                .build();
        try (var socket = (SSLSocket) tls.context().getSocketFactory().createSocket()) {
            socket.connect(server.address());
            var parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            assertEquals("h2", socket.getApplicationProtocol());
            assertCutOff(socket, seed);
        }
        assertServes();
    }

    @Test
    void aValueFarAboveTheLimitIsRefusedInEtcdsWords() throws IOException {
        ManagedChannel channel = EtcdClients.connect(server.address(), client);
        try {
            var put =
                    PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("a"))
                            .setValue(ByteString.copyFrom(new byte[10 << 20]))
                            .build();
            assertRefused(
                    Status.Code.INVALID_ARGUMENT,
                    "etcdserver: request is too large",
                    () -> KVGrpc.newBlockingStub(channel).put(put));
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void anAnswerThatNobodyReadsHoldsItsRoomUntilSomebodyDoes() throws Exception {
        for (int i = 0; i < 5; i++) {
            var value = Bytes.wrap(new byte[1 << 20]);
            store.commit(Transaction.put(Bytes.utf8("k" + i), value));
        }
        var all =
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRangeEnd(ByteString.copyFromUtf8("l"))
                        .build();
        var options = CallOptions.DEFAULT.withMaxInboundMessageSize(8 << 20);
        ManagedChannel channel = EtcdClients.connect(server.address(), client);
        try {
            var begun = new CompletableFuture<Metadata>();
            var ended = new CompletableFuture<Status>();
            ClientCall<RangeRequest, RangeResponse> slow =
                    channel.newCall(KVGrpc.getRangeMethod(), options);
            slow.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onHeaders(Metadata headers) {
                            begun.complete(headers);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ended.complete(status);
                        }
                    },
                    new Metadata());
            slow.sendMessage(all);
            slow.halfClose();
            begun.get();
            assertRefused(
                    Status.Code.RESOURCE_EXHAUSTED,
                    "etcdserver: too many requests",
                    () -> blockingUnaryCall(channel, KVGrpc.getRangeMethod(), options, all));
            assertServes();
            slow.request(2);
            assertEquals(Status.Code.OK, ended.get().getCode());
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .until(
                            () ->
                                    blockingUnaryCall(
                                                    channel, KVGrpc.getRangeMethod(), options, all)
                                            .getCount(),
                            count -> count == 5);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Fails with a timeout if the connection stays open. */
    private static void assertCutOff(Socket socket, long seed) throws IOException {
        byte[] garbage = new byte[100_000];
        new Random(seed).nextBytes(garbage);
        socket.setSoTimeout(WAIT_MILLIS);
        try {
            socket.getOutputStream().write(garbage);
            InputStream answer = socket.getInputStream();
            while (answer.read() >= 0) {}
        } catch (SocketException | SSLException _) {
            // Cut off in the middle of a word, its or ours.
        }
    }

    @Test
    void callsAreCountedByHowTheyEnd() throws IOException {
        assertServes();
        ManagedChannel channel = EtcdClients.connect(server.address(), client);
        try {
            var kv = KVGrpc.newBlockingStub(channel);
            assertThrows(
                    StatusRuntimeException.class, () -> kv.put(PutRequest.getDefaultInstance()));
            await().until(() -> puts().handled().equals(Map.of("OK", 1L, "InvalidArgument", 1L)));
            assertThrows(
                    StatusRuntimeException.class,
                    () ->
                            blockingUnaryCall(
                                    channel,
                                    KVGrpc.getPutMethod().toBuilder()
                                            .setFullMethodName("made.Up/Put")
                                            .build(),
                                    CallOptions.DEFAULT,
                                    PutRequest.getDefaultInstance()));
        } finally {
            channel.shutdownNow();
        }
        assertEquals("etcdserverpb.KV", puts().service());
        assertEquals("unary", puts().type());
        assertEquals(2, puts().started());
        assertEquals(2, puts().received());
        assertEquals(1, puts().sent());
        assertTrue(server.metrics().receivedBytes() >= 3);
        assertTrue(server.metrics().sentBytes() > 0);
    }

    /** The only one of this name: methods of clients' making are not listed. */
    private CallMetrics.MethodCalls puts() {
        var found =
                server.metrics().methods().stream()
                        .filter(one -> one.method().equals("Put"))
                        .toList();
        assertEquals(1, found.size());
        return found.getFirst();
    }

    private void assertServes() throws IOException {
        ManagedChannel channel = EtcdClients.connect(server.address(), client);
        try {
            long revision = store.currentRevision().value();
            var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
            assertEquals(
                    revision + 1,
                    KVGrpc.newBlockingStub(channel).put(put).getHeader().getRevision());
        } finally {
            channel.shutdownNow();
        }
    }
}
