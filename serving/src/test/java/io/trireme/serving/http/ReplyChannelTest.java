package io.trireme.serving.http;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.FutureTask;

/** What wakes a writer that waits for its client. Its timeout is too long to do that. */
final class ReplyChannelTest {
    private final EmbeddedChannel network =
            new EmbeddedChannel(
                    new ChannelOutboundHandlerAdapter() {
                        @Override
                        public void flush(ChannelHandlerContext context) {}
                    });
    private final ReplyChannel reply = new ReplyChannel(network, Duration.ofHours(1));
    private final FutureTask<String> outcome =
            new FutureTask<>(() -> {
                reply.awaitCapacity();
                return reply.hasCapacity() ? "writable" : "closed";
            });
    private final Thread writer = Thread.ofVirtual().unstarted(outcome);

    @BeforeEach
    void blockWriter() throws IOException {
        reply.writeBody(new byte[ReplyChannel.IN_FLIGHT_MAX]);
        writer.start();
        await().until(() -> writer.getState() == Thread.State.TIMED_WAITING);
    }

    @AfterEach
    void close() {
        writer.interrupt();
        network.finishAndReleaseAll();
    }

    @Test
    void completedWriteWakesIt() throws Exception {
        network.pipeline().firstContext().flush();

        assertEquals("writable", outcome.get(30, SECONDS));
    }

    @Test
    void disconnectWakesIt() throws Exception {
        reply.clientGone();

        assertEquals("closed", outcome.get(30, SECONDS));
    }

    @Test
    void shutdownWakesAWatch() throws Exception {
        reply.onClose(() -> {});
        reply.drain();

        assertEquals("closed", outcome.get(30, SECONDS));
    }
}
