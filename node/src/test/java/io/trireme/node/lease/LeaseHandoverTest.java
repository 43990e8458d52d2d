package io.trireme.node.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.trireme.client.lease.RestartNotice;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.Map;

final class LeaseHandoverTest {
    private final LeaseHandover handover = new LeaseHandover();
    private final Lease lease =
            new LeaseBuilder()
                    .withNewMetadata()
                    .endMetadata()
                    .withNewSpec()
                    .withLeaseDurationSeconds(8)
                    .withRenewTime(ZonedDateTime.parse("2026-01-01T00:00:00Z"))
                    .endSpec()
                    .build();

    @Test
    void handoverEndsOnlyWithAConfirmedNotice() throws InterruptedException {
        Runnable earlier = handover.prepare(lease);
        handover.begin();
        earlier.run();
        Runnable confirm = handover.prepare(lease);
        assertFalse(handover.await(Duration.ZERO));

        confirm.run();
        assertTrue(handover.await(Duration.ZERO));
        assertTrue(RestartNotice.isIn(lease));
    }

    @Test
    void nextAgentRemovesTheNotice() {
        RestartNotice.addTo(lease);
        handover.prepare(lease).run();
        assertEquals(Map.of(), lease.getMetadata().getAnnotations());
    }
}
