package io.trireme.server.roles;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.operations.status.ElectedLeases.Elected;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;

class SuccessionTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration NONE = Duration.ZERO;

    private static final Elected OURS = lease("s1", "10:00:05");
    private static final Elected FREE = lease("", "10:00:00");
    private static final Elected TAKEN = lease("s2", "10:00:00");
    private static final Elected AT_WORK = lease("s2", "10:00:01");

    /** What the Leases are at each look; the last of them stays so. */
    private final ArrayDeque<List<Elected>> looks = new ArrayDeque<>();

    private int looked;

    private static Elected lease(String holder, String renewed) {
        return new Elected("test", holder, "10:00:00", renewed, Duration.ofSeconds(8), 1);
    }

    @Test
    void waitsUntilOthersAreAtWorkInEachRole() {
        looks.add(List.of(OURS, AT_WORK));
        looks.add(List.of(FREE, AT_WORK));
        looks.add(List.of(TAKEN, AT_WORK));
        looks.add(List.of(AT_WORK, AT_WORK));

        close(true, LONG, LONG);

        assertEquals(4, looked);
    }

    @Test
    void waitsNoLongerForACandidateThatDoesNotCome() {
        looks.add(List.of(FREE));

        close(true, NONE, LONG);

        assertEquals(1, looked);
    }

    @Test
    void waitsNoLongerForASuccessorThatDoesNotBegin() {
        looks.add(List.of(TAKEN));

        close(true, LONG, NONE);

        assertEquals(1, looked);
    }

    @Test
    void serverThatDoesNotLeadTheLogHasNothingToWaitFor() {
        looks.add(List.of(FREE));

        close(false, LONG, LONG);

        assertEquals(0, looked);
    }

    @Test
    void roleThatNobodyEverLedIsNotWaitedFor() {
        looks.add(List.of());

        close(true, LONG, LONG);

        assertEquals(1, looked);
    }

    private void close(boolean leadsLog, Duration taken, Duration atWork) {
        new Succession("s1", () -> leadsLog, this::look, new Succession.Limits(taken, atWork))
                .close();
    }

    private List<Elected> look() {
        looked++;
        return looks.size() > 1 ? looks.poll() : looks.getFirst();
    }
}
