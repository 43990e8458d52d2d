package io.trireme.serving.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;

final class ReplyBodyTest {
    private static final byte[] LARGE = new byte[ReplyChannel.BULK_IN_FLIGHT_MAX];

    private final EmbeddedChannel network = new EmbeddedChannel();
    private final Semaphore permits = new Semaphore(1);

    @AfterEach
    void close() {
        network.finishAndReleaseAll();
    }

    @Test
    void onlyABodyWithAPermitRunsFarAheadOfItsClient() throws IOException {
        stopReading();
        try (var first = body();
                var second = body()) {
            first.write(LARGE);

            assertThrows(IOException.class, () -> first.write(new byte[1]));
            assertThrows(
                    IOException.class,
                    () -> second.write(new byte[ReplyChannel.IN_FLIGHT_MAX + 1]));
        }
        assertEquals(1, permits.availablePermits());
    }

    @Test
    void aBodyKeepsItsPermitWhileItsEndIsUnread() throws IOException {
        stopReading();
        try (var body = body()) {
            body.write(LARGE);

            assertThrows(IOException.class, body::finish);
            assertEquals(0, permits.availablePermits());
        }
    }

    @Test
    void aWatchReturnsItsPermitAfterItsInitialEvents() throws IOException {
        try (var body = body()) {
            body.write(LARGE);
            assertEquals(0, permits.availablePermits());

            body.flush();
            body.write(LARGE);
            assertEquals(1, permits.availablePermits());
        }
        assertEquals(1, permits.availablePermits());
    }

    private ReplyBody body() {
        return new ReplyBody(
                new ReplyChannel(network, Duration.ofMillis(20)),
                new FanOut(network.eventLoop()),
                permits,
                (_, _) -> {},
                false);
    }

    private void stopReading() {
        network.pipeline()
                .addLast(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void flush(ChannelHandlerContext context) {}
                        });
    }
}
