package io.trireme.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

final class RepeatedTakeoverTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    @Test
    void takeoverKeepsItsCauseWhenTheFirstResponseIsLost() {
        var config =
                new ElectionConfig(
                        "ns",
                        "lease",
                        "b",
                        Duration.ofHours(1),
                        Duration.ofMinutes(30),
                        Duration.ofSeconds(1),
                        Rivals.UNKNOWN);
        var election = new LeaseElection(config, List.of("1", "2").iterator()::next, 0);
        election.read(Optional.of(LeaseRecords.first(config, "a_1", Instant.EPOCH)), 0);
        election.unhealthy("a_1", 0);
        var first = (ElectionStep.Write) election.next(MINUTE, Instant.EPOCH);
        election.failed(MINUTE);
        election.read(Optional.of(first.lease()), 2 * MINUTE);

        var second = (ElectionStep.Write) election.next(2 * MINUTE, Instant.EPOCH);

        assertEquals("b_2", LeaseRecords.holder(second.lease()));
        assertEquals(Optional.of(TakeoverCause.UNHEALTHY), TakeoverCause.find(second.lease()));
    }
}
