package io.trireme.serving.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.util.concurrent.DefaultEventExecutor;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Turns and their share of an event loop's time, on a clock that only the test moves. */
final class FanOutTest {
    private static final long WRITE_NANOS = 25_000;
    private static final long STEP_NANOS = 10_000;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final FanOut fanOut;
    private int writes;

    FanOutTest() {
        loop.freezeTime();
        fanOut = new FanOut(loop.eventLoop());
    }

    private record Fake(BooleanSupplier onWrite, Runnable onFlush) implements FanOut.Stream {
        Fake(BooleanSupplier onWrite) {
            this(onWrite, () -> {});
        }

        @Override
        public boolean write() {
            return onWrite.getAsBoolean();
        }

        @Override
        public void flush() {
            onFlush.run();
        }
    }

    private boolean write(long nanos) {
        writes++;
        loop.advanceTimeBy(nanos, TimeUnit.NANOSECONDS);
        return true;
    }

    private long now() {
        return loop.eventLoop().ticker().nanoTime();
    }

    /** Lets the loop work and rest for a time. */
    private void run(long nanos) {
        long end = now() + nanos;
        while (now() - end < 0) {
            loop.runPendingTasks();
            loop.advanceTimeBy(STEP_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    /** A stream that always has more. */
    private void addBusy(BooleanSupplier onWrite) {
        fanOut.add(
                new Fake(() -> {
                    addBusy(onWrite);
                    return onWrite.getAsBoolean();
                }));
    }

    @Test
    void singleChangeReachesHundredsOfStreamsWithoutAPause() {
        var last = new long[1];
        for (int change = 0; change < 3; change++) {
            long began = now();
            for (int i = 0; i < 300; i++) {
                fanOut.add(new Fake(() -> write(WRITE_NANOS), () -> last[0] = now()));
            }
            for (int turn = 0; turn < 300; turn++) {
                loop.runPendingTasks();
            }
            assertEquals(300 * (change + 1), writes);
            assertEquals(300 * WRITE_NANOS, last[0] - began);
            run(SECOND / 10);
        }
    }

    /** Serves one round, and returns the time from its start to that of the next. */
    private long roundSpacing(int streams, long writeNanos) {
        long began = now();
        for (int i = 0; i < streams; i++) {
            fanOut.add(new Fake(() -> write(writeNanos)));
        }
        for (int turn = 0; turn < streams; turn++) {
            loop.runPendingTasks();
        }
        var next = new long[1];
        fanOut.add(new Fake(() -> write(0), () -> next[0] = now()));
        run(SECOND / 10);
        assertEquals(streams + 1, writes);
        return next[0] - began;
    }

    @Test
    void roundsAreSpacedByTheirDuration() {
        long expected = FanOut.ROUND_SPACING * 10 * WRITE_NANOS;

        assertEquals(
                (double) expected, (double) roundSpacing(10, WRITE_NANOS), (double) STEP_NANOS);
    }

    @Test
    void restAfterALongRoundIsLimited() {
        long rest = roundSpacing(300, WRITE_NANOS) - 300 * WRITE_NANOS;

        assertEquals((double) FanOut.REST_NANOS_MAX, (double) rest, (double) FanOut.TURN_NANOS_MAX);
    }

    @Test
    void oneSlowStreamCausesNoRest() {
        long slow = TimeUnit.MILLISECONDS.toNanos(2);

        assertEquals(slow, roundSpacing(1, slow));
    }

    @Test
    void sustainedLoadGetsItsShareAndEveryStreamItsTurn() {
        var counts = new int[250];
        for (int i = 0; i < counts.length; i++) {
            int stream = i;
            addBusy(() -> write(WRITE_NANOS) && ++counts[stream] > 0);
        }
        run(SECOND);
        assertShare(writes * WRITE_NANOS);
        assertTrue(counts[0] - counts[counts.length - 1] <= 1);
    }

    @Test
    void streamsThatWakeTheirThreadsCountTowardsTheShare() {
        addBusy(() -> !write(0));
        run(SECOND);
        assertShare(writes * FanOut.THREAD_NANOS);
    }

    private static void assertShare(long busyNanos) {
        double expected = (double) SECOND / FanOut.SHARE_DIVISOR + FanOut.BURST_NANOS;
        assertEquals(expected, (double) busyNanos, expected / 100);
    }

    @Test
    void pauseOfTheProcessCausesNoRest() {
        fanOut.add(new Fake(() -> write(10 * SECOND)));
        loop.runPendingTasks();
        fanOut.add(new Fake(() -> write(0)));
        loop.runPendingTasks();
        assertEquals(2, writes);
    }

    @Test
    void turnFlushesAfterItsWritesAndEndsWhenItsTimeIsOver() {
        var calls = new ArrayList<String>();
        for (String name : List.of("a", "b", "c")) {
            fanOut.add(
                    new Fake(
                            () -> calls.add("write " + name) && write(FanOut.TURN_NANOS_MAX / 2),
                            () -> calls.add("flush " + name)));
        }
        run(SECOND / 100);
        assertEquals(
                List.of("write a", "write b", "flush a", "flush b", "write c", "flush c"), calls);
    }

    @Test
    void loopReadsBetweenTurns() throws Exception {
        var group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (var sender = DatagramChannel.open()) {
            var writesAtRead = new CompletableFuture<Integer>();
            var reader =
                    new SimpleChannelInboundHandler<DatagramPacket>() {
                        @Override
                        protected void channelRead0(ChannelHandlerContext ctx, DatagramPacket in) {
                            writesAtRead.complete(writes);
                        }
                    };
            var channel =
                    new Bootstrap()
                            .group(group)
                            .channel(NioDatagramChannel.class)
                            .handler(reader)
                            .bind(InetAddress.getLoopbackAddress(), 0)
                            .sync()
                            .channel();
            var real = new FanOut(channel.eventLoop());
            channel.eventLoop()
                    .submit(() -> {
                        for (int i = 0; i < 10_000; i++) {
                            real.add(new Fake(() -> ++writes > 0));
                        }
                        return sender.send(ByteBuffer.allocate(1), channel.localAddress());
                    })
                    .get();
            assertTrue(writesAtRead.get(20, TimeUnit.SECONDS) < 10_000);
        } finally {
            group.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
        }
    }

    /** The caller is the watch cache's feed, whose failure ends the process. */
    @Test
    void stoppedLoopDoesNotFailTheCaller() throws InterruptedException {
        var stopped = new DefaultEventExecutor();
        stopped.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
        new FanOut(stopped).add(new Fake(() -> write(0)));
        assertEquals(0, writes);
    }
}
