package io.trireme.node.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.trireme.node.lease.TakeoverState.Outcome;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;

final class TakeoverStateTest {
    private static final LeaseHolder OWN = new LeaseHolder("b1", "m1", "192.0.2.1", "b1");
    private static final LeaseHolder OTHER = new LeaseHolder("b2", "m2", "192.0.2.2", "b2");

    private final TakeoverState state = new TakeoverState(OWN);

    private Outcome observe(LeaseHolder holder, int renewal, int second) {
        Lease lease =
                new LeaseBuilder()
                        .withNewMetadata()
                        .addToAnnotations("a", "b")
                        .endMetadata()
                        .withNewSpec()
                        .withRenewTime(Instant.ofEpochSecond(renewal).atZone(ZoneOffset.UTC))
                        .endSpec()
                        .build();
        holder.writeTo(lease);
        return state.observe(Optional.of(lease), Duration.ofSeconds(second));
    }

    @Test
    void firstStartRestartAndRebootDoNotWait() {
        assertEquals(Outcome.TAKE, state.observe(Optional.empty(), Duration.ZERO));
        assertEquals(Outcome.TAKE, observe(new LeaseHolder("b1", "m0", "192.0.2.7", "b1"), 0, 0));
        assertEquals(Outcome.TAKE, observe(new LeaseHolder("b0", "m1", "192.0.2.1", "b0"), 0, 0));
    }

    @Test
    void anotherMachinesLeaseIsTakenAfterASilenceThatWasObserved() {
        assertEquals(Outcome.WAIT, observe(OTHER, 0, 0));
        state.readFailed();
        assertEquals(Outcome.WAIT, observe(OTHER, 0, 100));
        assertEquals(Outcome.WAIT, observe(OTHER, 0, 114));
        assertEquals(Outcome.TAKE, observe(OTHER, 0, 115));
    }

    @Test
    void copyStaysIdleWhileItsOriginalIsAway() {
        assertEquals(Outcome.WAIT, observe(OTHER, 0, 0));
        assertEquals(Outcome.DUPLICATE, observe(OTHER, 1, 10));
        assertEquals(Outcome.DUPLICATE, observe(OTHER, 1, 1000));
    }

    @Test
    void displacedMachineReturnsOnceItsTwinIsGone() {
        var twin = new LeaseHolder("b2", "m1", "192.0.2.1", "b1");
        assertEquals(Outcome.WAIT, observe(twin, 0, 0));
        assertEquals(Outcome.DUPLICATE, observe(twin, 1, 10));
        assertEquals(Outcome.TAKE, observe(twin, 1, 25));
    }
}
