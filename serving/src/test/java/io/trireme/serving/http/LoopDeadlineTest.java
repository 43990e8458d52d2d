package io.trireme.serving.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.trireme.apiserver.KeepAlive;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Time in which the server stood still is not its clients' time. */
final class LoopDeadlineTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private boolean over;

    LoopDeadlineTest() {
        channel.freezeTime();
    }

    private void pass(long seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
    }

    private LoopDeadline start() {
        return LoopDeadline.start(channel.eventLoop(), LIMIT, () -> over = true);
    }

    @Test
    void loopThatStoodStillLeavesMostOfTheTime() {
        start();
        pass(3600);
        assertFalse(over);
        for (int second = 1; second < 54; second++) {
            pass(1);
            assertFalse(over, "after " + second + " s");
        }
        pass(1);
        assertTrue(over);
    }

    @Test
    void cancelledInAnyStepNothingHappens() {
        var deadline = start();
        pass(30);
        deadline.cancel();
        for (int second = 0; second < 60; second++) {
            pass(1);
        }
        assertFalse(over);
    }

    private Connection connect() {
        var signs = DeadPeerDetection.demand(channel, KeepAlive.DEFAULT);
        var connection = new Connection(new Peer("a", Optional.empty(), List.of()), signs, LIMIT);
        channel.pipeline().addLast(connection);
        return connection;
    }

    private void run(int seconds) {
        for (int second = 0; second < seconds; second++) {
            pass(1);
        }
    }

    @Test
    void connectionIsNotIdleWhileTheLoopStandsStill() {
        connect();
        pass(3600);
        run(53);
        assertTrue(channel.isOpen());
        run(1);
        assertFalse(channel.isOpen());
    }

    @Test
    void idleTimeBeginsWhenTheLastRequestEnds() {
        var connection = connect();
        run(59);
        connection.requestBegins();
        connection.requestBegins();
        connection.requestEnded();
        run(120);
        connection.requestEnded();
        run(59);
        assertTrue(channel.isOpen());
        run(1);
        assertFalse(channel.isOpen());
    }

    @Test
    void shortRequestRenewsTheIdleTime() {
        var connection = connect();
        run(59);

        connection.requestBegins();
        connection.requestEnded();

        run(60);
        assertTrue(channel.isOpen());
        run(6);
        assertFalse(channel.isOpen());
    }
}
