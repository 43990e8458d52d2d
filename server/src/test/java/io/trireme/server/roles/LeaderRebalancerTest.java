package io.trireme.server.roles;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

class LeaderRebalancerTest {
    private static final Duration STEADY = Duration.ofMillis(5);
    private final FakeRole preferred = new FakeRole("preferred");
    private final FakeRole other = new FakeRole("other");

    private record FakeRole(String name, AtomicBoolean led, AtomicInteger resigned)
            implements LeaderRebalancer.Role {
        FakeRole(String name) {
            this(name, new AtomicBoolean(true), new AtomicInteger());
        }

        @Override
        public boolean leads() {
            return led.get();
        }

        @Override
        public void resign() {
            resigned.incrementAndGet();
            led.set(false);
        }
    }

    @Test
    void serverThatLeadsAllGivesUpTheRoleItDoesNotPrefer() {
        try (var spread = new LeaderRebalancer(List.of(preferred, other), () -> false, STEADY)) {
            spread.start();

            await().until(() -> other.resigned().get() == 1);
        }
        assertEquals(0, preferred.resigned().get());
    }

    @Test
    void onlyServerKeepsAll() {
        var looks = new AtomicInteger();
        try (var spread =
                new LeaderRebalancer(
                        List.of(preferred, other), () -> looks.incrementAndGet() > 0, STEADY)) {
            spread.start();

            await().until(() -> looks.get() > 5);
        }
        assertEquals(0, other.resigned().get());
    }
}
