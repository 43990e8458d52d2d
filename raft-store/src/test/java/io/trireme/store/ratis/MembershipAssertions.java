package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.trireme.store.MembershipOutcome;
import io.trireme.store.MembershipOutcome.Changed;
import io.trireme.store.MembershipOutcome.Refusal;
import io.trireme.store.MembershipOutcome.Refused;

import java.time.Duration;
import java.util.concurrent.Callable;

final class MembershipAssertions {
    private MembershipAssertions() {}

    /**
     * Repeats a change while the group is unhealthy. On a busy machine, a running member can be
     * late to respond to the leader, above all to a new one. Any other refusal fails at once.
     */
    static Changed assertChanged(Callable<MembershipOutcome> change) {
        MembershipOutcome outcome =
                await().atMost(Duration.ofMinutes(2))
                        .pollDelay(Duration.ZERO)
                        .pollInSameThread()
                        .dontCatchUncaughtExceptions()
                        .until(change, result -> !isUnhealthy(result));
        return assertInstanceOf(Changed.class, outcome, outcome::toString);
    }

    private static boolean isUnhealthy(MembershipOutcome outcome) {
        return outcome instanceof Refused refused && refused.refusal() == Refusal.UNHEALTHY;
    }
}
