package io.trireme.serving;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.ArrayList;

final class SecondTextTest {
    private static final Instant NOON = Instant.parse("2026-01-02T12:00:00Z");

    @Test
    void aSecondsTextIsMadeOnceWhicheverWayTheClockGoes() {
        var made = new ArrayList<Instant>();
        var text =
                new SecondText(time -> {
                    made.add(time);
                    return time.toString();
                });
        made.clear();

        assertEquals("2026-01-02T12:00:00Z", text.of(NOON));
        assertEquals("2026-01-02T12:00:00Z", text.of(NOON.plusMillis(999)));
        assertEquals("2026-01-02T12:00:01Z", text.of(NOON.plusSeconds(1)));
        assertEquals("2026-01-02T11:59:59Z", text.of(NOON.minusSeconds(1)));
        assertEquals(3, made.size());
    }
}
