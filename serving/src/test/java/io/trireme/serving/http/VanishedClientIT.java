package io.trireme.serving.http;

import static io.trireme.serving.http.Wire.LIMIT;
import static io.trireme.serving.http.Wire.LIMITS;
import static io.trireme.serving.http.Wire.head;
import static io.trireme.serving.http.Wire.streaming;
import static io.trireme.serving.http.Wire.text;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.KeepAlive;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Clients that are gone without a word. Such a one's socket drops every packet unanswered, as a
 * machine does that has lost its power: it asks for a time to live that none has.
 */
final class VanishedClientIT {
    private static final IntegerUnixChannelOption IP_MINTTL =
            new IntegerUnixChannelOption("IP_MINTTL", 0, 21);
    private static final KeepAlive TWO_SECONDS = new KeepAlive(1, 1, 1);

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final CompletableFuture<BodySink> answering = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);

    @TempDir Path folder;
    private Wire wire;

    /** Answers until the client is gone: {@code /flood} with all that it takes, others quietly. */
    private final class Endless implements RequestHandler {
        @Override
        public boolean takesBodyAsItComes(String target) {
            return target.endsWith("?stream");
        }

        @Override
        public void handle(ApiRequest request, Target target)
                throws IOException, InterruptedException {
            target.send(
                    streaming(sink -> {
                        sink.onClose(ended::countDown);
                        answering.complete(sink);
                        while (request.path().equals("/flood")) {
                            sink.write(text(16 * 1024));
                        }
                        ended.await();
                    }));
        }
    }

    @BeforeAll
    static void requireLinux() {
        assumeTrue(Epoll.isAvailable(), "these tests need Linux and its epoll");
    }

    @BeforeEach
    void open() {
        wire = new Wire(folder);
        wire.serve(LIMITS.toBuilder().keepAlive(TWO_SECONDS).build(), new Endless());
    }

    @AfterEach
    void close() {
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        wire.close();
    }

    private Channel ask(String target) throws Exception {
        var tls = wire.pki.clientTls().createSSLEngine("127.0.0.1", 0);
        tls.setUseClientMode(true);
        var client =
                new Bootstrap()
                        .group(loop)
                        .channel(EpollSocketChannel.class)
                        .handler(new SslHandler(tls))
                        .connect(wire.server().address())
                        .sync()
                        .channel();
        var _ =
                client.writeAndFlush(
                        Unpooled.copiedBuffer(head("GET " + target + " HTTP/1.1"), UTF_8));
        var _ = answering.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        return client;
    }

    private static void vanish(Channel client) {
        assertTrue(client.config().setOption(IP_MINTTL, 255));
    }

    private void assertCutOff() throws InterruptedException {
        assertTrue(ended.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
        await().atMost(LIMIT).until(() -> wire.connections() == 0);
    }

    private void assertKept() throws InterruptedException {
        assertFalse(ended.await(2 * TWO_SECONDS.silenceMax().toSeconds(), TimeUnit.SECONDS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/watch", "/tunnel?stream"})
    void quietClientIsKeptUntilItVanishes(String target) throws Exception {
        var client = ask(target);
        assertKept();
        vanish(client);
        assertCutOff();
    }

    /** No probe is sent while bytes are on their way. */
    @Test
    void vanishedClientIsCutOffThoughAnEventIsOnItsWay() throws Exception {
        vanish(ask("/watch"));
        answering.get().write(text(10));
        answering.get().flush();
        assertCutOff();
    }

    @Test
    void clientOfAStreamMayTakeNothingForLonger() throws Exception {
        ask("/flood?stream").config().setAutoRead(false);
        assertKept();
    }
}
