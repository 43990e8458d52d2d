package io.trireme.apiserver;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import java.time.Duration;

/** Awaitility with a limit that holds on a busy machine, which its own 10 seconds do not. */
public final class TestWaits {
    private TestWaits() {}

    public static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1));
    }
}
