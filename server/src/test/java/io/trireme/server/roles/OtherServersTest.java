package io.trireme.server.roles;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.common.ports.FreePorts;
import io.trireme.config.store.FixedMembers;
import io.trireme.store.Members;
import io.trireme.store.health.Health;
import io.trireme.store.watch.HealthFeed;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.random.RandomGenerator;

class OtherServersTest {
    private final CountDownLatch ended = new CountDownLatch(1);
    private Thread thread = Thread.ofVirtual().unstarted(() -> {});

    @AfterEach
    void stop() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }

    @Test
    void leaderWhoseConnectionEndsAndWhosePortRefusesHasEnded() throws IOException {
        try (var port = listen()) {
            follow(port.getLocalPort());
            // What the kernel does when a process dies: all its sockets close.
            port.accept().close();
        }

        await().until(() -> ended.getCount() == 0);
    }

    @Test
    void leaderThatEndsAConnectionAndTakesTheNextLives() throws IOException {
        try (var port = listen()) {
            follow(port.getLocalPort());
            port.accept().close();
            try (var _ = port.accept()) {
                assertTrue(ended.getCount() > 0);
            }
        }
    }

    @Test
    void refusalOfOneThatWasNeverReachedProvesNothing() throws IOException {
        int free = new FreePorts(RandomGenerator.getDefault()).next();
        follow(free);
        // It is asked again and again: once it listens, it is found alive.
        try (var port = new ServerSocket(free, 1, InetAddress.getLoopbackAddress());
                var _ = port.accept()) {
            assertTrue(ended.getCount() > 0);
        }
    }

    @Test
    void formerProcessOfThisServerHasEndedAlthoughItsPortAnswers() throws IOException {
        try (var port = listen()) {
            follow("s1", port.getLocalPort());

            await().until(() -> ended.getCount() == 0);
        }
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private void follow(int port) {
        follow("s2", port);
    }

    private void follow(String server, int port) {
        var members =
                new FixedMembers(
                        List.of(
                                new Members.Member(
                                        server, "127.0.0.1:" + port, Optional.empty(), false)));
        var probes = new HealthFeed(Health.initial("s1"));
        var silence = new SilenceWatch("s1", Duration.ofSeconds(8), members::all, probes);
        var others =
                new OtherServers(
                        "s1", new RolePreference(0, 2), members, silence, new HealthWatch(probes));
        thread =
                Thread.ofVirtual()
                        .start(() -> {
                            try {
                                others.awaitEnd(server);
                                ended.countDown();
                            } catch (InterruptedException _) {
                                // The test is over.
                            }
                        });
    }
}
