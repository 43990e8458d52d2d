package io.trireme.store.ratis.transport;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trireme.common.pem.Pem;
import io.trireme.common.ports.FreePorts;
import io.trireme.store.Bytes;
import io.trireme.store.ratis.TestAuthority;
import io.trireme.store.ratis.TestGroup;
import io.trireme.store.ratis.config.StoreTls;
import io.trireme.store.ratis.files.Closing;

import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;

/** A client and a server on loopback. */
@Timeout(60)
final class PeerTransportTest {
    private static final int BYTES_MAX = 8 << 20;
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Call.Codec<Bytes> BYTES = Call.Codec.of(Bytes::array, Bytes::wrap);
    private static final Call<Bytes, Bytes> ECHO = new Call<>(1, BYTES, BYTES);

    /** Is answered when the test says so. */
    private static final Call<Bytes, Bytes> HOLD = new Call<>(2, BYTES, BYTES);

    private static final Bytes HELLO = Bytes.utf8("hello");

    @TempDir Path folder;

    private final BlockingQueue<CompletableFuture<Bytes>> held = new LinkedBlockingQueue<>();
    private final AtomicInteger opened = new AtomicInteger();
    private final AtomicInteger ended = new AtomicInteger();
    private StoreTls files;
    private PeerTls tls;
    private int port;
    private PeerServer server;
    private PeerClient client;

    @BeforeEach
    void open() throws IOException {
        files = new TestAuthority(folder, "ours").issue("member");
        tls = PeerTls.read(TestGroup.alone(folder, files));
        port = new FreePorts(new Random()).next();
        server = listen("127.0.0.1");
        client = new PeerClient(tls, BYTES_MAX);
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private PeerServer listen(String host) throws IOException {
        return PeerServer.open(new InetSocketAddress(host, port), tls, BYTES_MAX, this::routes);
    }

    private Routes routes() {
        opened.incrementAndGet();
        return new Routes(ended::incrementAndGet)
                .add(ECHO, CompletableFuture::completedFuture)
                .add(
                        HOLD,
                        _ -> {
                            var answer = new CompletableFuture<Bytes>();
                            held.add(answer);
                            return answer;
                        });
    }

    private String address() {
        return "127.0.0.1:" + port;
    }

    private Bytes echo(Bytes message) throws IOException {
        return client.call(address(), ECHO, message, LONG);
    }

    private CompletableFuture<Bytes> hold() {
        return client.begin(address(), HOLD, HELLO, LONG);
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    private SslContext jdkClient() throws IOException {
        return SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(
                        Pem.read(files.key(), Pem::privateKey),
                        Pem.read(files.certificate(), Pem::certificates))
                .trustManager(Pem.read(files.authority(), Pem::certificates))
                .build();
    }

    /** As release 0.4.0 connects. */
    private SSLSocket connectAsJdk(String protocol) throws IOException {
        var socket =
                (SSLSocket)
                        ((JdkSslContext) jdkClient())
                                .context()
                                .getSocketFactory()
                                .createSocket(connect(), "127.0.0.1", port, true);
        var parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {protocol});
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    @Test
    @Tag("linux")
    void membersUseBoringSsl() {
        assertTrue(OpenSsl.isAvailable(), () -> String.valueOf(OpenSsl.unavailabilityCause()));
    }

    @Test
    void aPeerWithTheJdksTlsIsServedAlsoAfterItHasChangedItsKeys() throws IOException {
        try (SSLSocket older = connectAsJdk(PeerTls.PROTOCOL)) {
            for (int i = 0; i < 2; i++) {
                BYTES.encode(ECHO.kind(), HELLO).write(older.getOutputStream());
                assertEquals(HELLO, Frame.read(older.getInputStream(), BYTES_MAX).body());
                older.startHandshake();
            }
        }
    }

    @Test
    void aMemberWithoutBoringSslCallsWithTheJdksEngine() throws IOException {
        SSLEngine engine = ((JdkSslContext) jdkClient()).context().createSSLEngine();
        engine.setUseClientMode(true);
        var parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {PeerTls.PROTOCOL});
        engine.setSSLParameters(parameters);
        var large = Bytes.wrap(new byte[1 << 20]);

        try (var connection = new Connection(connect(), BYTES_MAX)) {
            connection.handshake(engine);
            connection.send(BYTES.encode(ECHO.kind(), large));
            assertEquals(large, connection.read().body());
        }
    }

    @Test
    void aPeerWithAnotherProtocolIsNotServed() throws IOException {
        try (SSLSocket other = connectAsJdk("h2")) {
            assertEquals(-1, other.getInputStream().read());
        }
        assertEquals(0, opened.get());
    }

    private static Throwable failure(CompletableFuture<?> call) {
        return assertThrows(ExecutionException.class, call::get).getCause();
    }

    @Test
    void callsOneAfterTheOtherShareAConnectionWhateverTheirSize() throws IOException {
        var large = new byte[BYTES_MAX];
        new Random(1).nextBytes(large);

        for (Bytes message : List.of(HELLO, Bytes.EMPTY, Bytes.wrap(large), HELLO)) {
            assertEquals(message, echo(message));
        }
        assertEquals(1, opened.get());
    }

    @Test
    void eachOfManyCallsAtOnceGetsItsOwnAnswer() throws Exception {
        var calls =
                IntStream.range(0, 200)
                        .mapToObj(i -> client.begin(address(), ECHO, Bytes.utf8("n" + i), LONG))
                        .toList();

        for (int i = 0; i < calls.size(); i++) {
            assertEquals(Bytes.utf8("n" + i), calls.get(i).get());
        }
    }

    @Test
    void aSlowCallHoldsUpNoOther() throws Exception {
        var slow = hold();
        var answer = held.take();

        assertEquals(HELLO, echo(HELLO));
        answer.complete(Bytes.utf8("late"));
        assertEquals(Bytes.utf8("late"), slow.get());
    }

    @Test
    void aCallWhoseTimeIsOverTakesItsConnectionAlong() throws Exception {
        echo(HELLO);

        assertThrows(
                TimeoutIOException.class,
                () -> client.call(address(), HOLD, HELLO, Duration.ofMillis(200)));
        await().until(() -> ended.get() == 1);
        held.take().complete(Bytes.utf8("late"));
        assertEquals(HELLO, echo(HELLO));
    }

    @Test
    void connectionsAndWaitingCallsAreBounded() throws Exception {
        Stream.generate(this::hold)
                .limit(ConnectionPool.CONNECTIONS_MAX)
                .forEach(call -> assertFalse(call.isDone()));
        await().atMost(LONG).until(() -> held.size() == ConnectionPool.CONNECTIONS_MAX);
        var waiting = Stream.generate(this::hold).limit(ConnectionPool.WAITING_MAX).toList();

        assertEquals("256 calls wait for " + address(), failure(hold()).getMessage());
        waiting.forEach(call -> call.cancel(false));
        var next = client.begin(address(), ECHO, HELLO, LONG);
        held.take().complete(HELLO);
        assertEquals(HELLO, next.get());
        assertEquals(ConnectionPool.CONNECTIONS_MAX, opened.get());
        assertEquals(
                ConnectionPool.CONNECTIONS_MAX - 1, held.size(), "none that was given up went");
    }

    @Test
    void aFailureReachesItsCallerAndKeepsTheConnection() throws Exception {
        var call = hold();
        held.take().completeExceptionally(new GroupMismatchException("m1: not this group"));

        assertEquals(
                "m1: not this group",
                assertInstanceOf(GroupMismatchException.class, failure(call)).getMessage());
        assertEquals(
                "ProtocolException: this version knows no call of kind 9",
                failure(client.begin(address(), new Call<>(9, BYTES, BYTES), HELLO, LONG))
                        .getMessage());
        assertEquals(1, opened.get());
    }

    @Test
    void aMalformedReplyFailsItsCallAsAnIoError() throws Exception {
        var call = new Call<>(ECHO.kind(), BYTES, Calls.VERSION.reply());

        assertEquals(
                "a peer sent a malformed message: the bytes end too early",
                assertInstanceOf(
                                IOException.class,
                                failure(client.begin(address(), call, HELLO, LONG)))
                        .getMessage());
    }

    @Test
    void aRefusedPromotionKeepsItsType() throws Exception {
        var call = hold();
        held.take().completeExceptionally(new LearnerLagsException("m4 lags"));

        assertInstanceOf(LearnerLagsException.class, failure(call));
    }

    @Test
    void aCallThatIsGivenUpEndsIdleConnectionsAndNoBusyOne() throws Exception {
        var busy = hold();
        var answer = held.take();
        var givenUp = hold();
        var _ = held.take();
        echo(HELLO);

        givenUp.cancel(false);
        await().until(() -> ended.get() == 2);
        answer.complete(HELLO);
        assertEquals(HELLO, busy.get());
    }

    @Test
    void aServerThatStopsFailsItsCallsAndIsFoundWhenItIsBack() throws Exception {
        var call = hold();
        var _ = held.take();

        server.close();
        assertInstanceOf(IOException.class, failure(call));
        assertThrows(ConnectException.class, () -> echo(HELLO));
        server = listen("127.0.0.1");
        assertEquals(HELLO, echo(HELLO));
    }

    @Test
    void aClientThatClosesFailsItsCalls() throws Exception {
        var call = hold();
        var _ = held.take();

        client.close();
        assertInstanceOf(IOException.class, failure(call));
        assertEquals("this member is stopping", failure(hold()).getMessage());
    }

    @Test
    void aPeerThatReadsNothingHoldsUpNobodyWhoAnswersIt() throws Exception {
        try (SSLSocket deaf = connectAsJdk(PeerTls.PROTOCOL)) {
            BYTES.encode(HOLD.kind(), HELLO).write(deaf.getOutputStream());

            assertTimeoutPreemptively(
                    LONG, () -> held.take().complete(Bytes.wrap(new byte[8 * BYTES_MAX])));
        }
    }

    @Test
    void aMessageAboveTheLimitIsRefusedByItsHead() {
        var head = new ByteArrayInputStream(new byte[] {1, -1, -1, -1, -1});

        var refused = assertThrows(ProtocolException.class, () -> Frame.read(head, 100));
        assertEquals("a message has 4294967295 bytes; the limit is 100", refused.getMessage());
    }

    @Test
    void aSecondCallBeforeTheAnswerEndsTheConnection() throws Exception {
        try (SSLSocket hasty = connectAsJdk(PeerTls.PROTOCOL)) {
            BYTES.encode(HOLD.kind(), HELLO).write(hasty.getOutputStream());
            BYTES.encode(HOLD.kind(), HELLO).write(hasty.getOutputStream());

            await().until(() -> ended.get() == 1);
            assertEquals(1, held.size());
        }
    }

    @Test
    void eitherSideRefusesACertificateOfAnotherAuthority() throws Exception {
        StoreTls other =
                new TestAuthority(Files.createDirectory(folder.resolve("other")), "other")
                        .issue("stranger");
        var unknown = new StoreTls(files.authority(), other.certificate(), other.key());
        var suspicious = new StoreTls(other.authority(), files.certificate(), files.key());

        for (StoreTls one : List.of(unknown, suspicious)) {
            try (var stranger =
                    new PeerClient(PeerTls.read(TestGroup.alone(folder, one)), BYTES_MAX)) {
                assertInstanceOf(
                        IOException.class, failure(stranger.begin(address(), ECHO, HELLO, LONG)));
            }
        }
        assertEquals(0, opened.get());
    }

    @Test
    @Tag("linux")
    void aServerMustBeNamedInItsCertificate() throws Exception {
        try (var _ = listen("127.0.0.2")) {
            assertThrows(
                    SSLHandshakeException.class,
                    () -> client.call("127.0.0.2:" + port, ECHO, HELLO, LONG));
        }
    }

    @Test
    void strangersWhoSayNothingOrGarbageKeepNoMemberOut() throws Exception {
        List<Socket> strangers = new ArrayList<>();
        try {
            for (int i = 0; i <= PeerServer.HANDSHAKES_MAX; i++) {
                strangers.add(connect());
            }
            strangers.getFirst().setSoTimeout(5_000);
            assertEquals(-1, strangers.getFirst().getInputStream().read(), "the oldest gave way");
            strangers.getLast().getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));

            assertEquals(HELLO, echo(HELLO));
            assertEquals(1, opened.get());
        } finally {
            strangers.forEach(Closing::logged);
        }
    }
}
