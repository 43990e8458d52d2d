package io.trireme.common.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.common.overload.LoadShedder.Ticket;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;

/** A server in virtual time that serves one request each millisecond, in arrival order. */
final class RetryStormTest {
    private record Attempt(Ticket ticket, long sentMillis) {}

    private long millis;
    private final LoadShedder shedder = new LoadShedder(() -> millis * 1_000_000, () -> {});
    private final Queue<Attempt> server = new ArrayDeque<>();
    private final LinkedHashSet<Attempt> awaited = new LinkedHashSet<>();

    @ParameterizedTest
    @ValueSource(ints = {100, 500, 2000})
    void serverStaysUsefulUnderThreeTimesItsCapacityAndDrainsAfterwards(int deadlineMillis) {
        int clients = 3 * deadlineMillis;
        int length = 40 * deadlineMillis;
        int useful = 0;
        while (millis < length) {
            for (int i = 0; i < 3 && awaited.size() < clients; i++) {
                send();
            }
            useful += step(deadlineMillis) ? 1 : 0;
        }
        assertTrue(useful > 0.75 * length, useful + " of " + length);

        while (millis < length + 2L * clients) {
            step(deadlineMillis);
        }
        assertEquals(0, awaited.size());
        assertEquals(0, server.size());
    }

    private void send() {
        var attempt = new Attempt(shedder.enter("flow", 0), millis);
        awaited.add(attempt);
        var _ =
                attempt.ticket()
                        .admitted()
                        .thenAccept(admitted -> {
                            if (admitted) {
                                server.add(attempt);
                            }
                        });
    }

    /** Returns whether a client got its response. An admitted request always costs its time. */
    private boolean step(int deadlineMillis) {
        millis++;
        while (!awaited.isEmpty() && millis - awaited.getFirst().sentMillis() >= deadlineMillis) {
            awaited.removeFirst().ticket().abandon();
            send();
        }
        if (server.isEmpty()) {
            return false;
        }
        var served = server.remove();
        served.ticket().close();
        return awaited.remove(served);
    }
}
