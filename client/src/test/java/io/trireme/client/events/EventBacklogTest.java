package io.trireme.client.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.Optional;

class EventBacklogTest {
    /** An Event is "object/number". */
    private final EventBacklog<String> backlog =
            new EventBacklog<>(event -> event.substring(0, event.indexOf('/')));

    /** Returns the number of writers that were added. */
    private int offerForEach(int from, int to) {
        int writers = 0;
        for (int i = from; i < to; i++) {
            assertTrue(backlog.offer(i + "/1"));
            writers += backlog.addWriter() ? 1 : 0;
        }
        return writers;
    }

    @Test
    void writersGrowWithTheBacklogUpToTheirLimit() {
        assertEquals(1, offerForEach(0, 24));
        assertEquals(1, offerForEach(24, 49));
        assertEquals(14, offerForEach(49, EventBacklog.WAITING_MAX));
        assertFalse(backlog.offer("further/1"));
    }

    @Test
    void secondWriterSkipsAnObjectWithAWriteInFlight() {
        backlog.offer("a/1");
        backlog.offer("a/2");
        assertEquals(2, offerForEach(0, 40));

        assertEquals(Optional.of("a/1"), backlog.take());
        assertEquals(Optional.of("0/1"), backlog.take());
        backlog.finish("a/1");
        assertEquals(Optional.of("a/2"), backlog.take());
    }

    @Test
    void lastWriterStaysUntilTheBacklogIsEmpty() {
        assertEquals(2, offerForEach(0, 25));
        backlog.finish(backlog.take().orElseThrow());

        assertEquals(Optional.empty(), backlog.take(), "one writer exits");
        for (int i = 1; i < 25; i++) {
            assertEquals(Optional.of(i + "/1"), backlog.take());
            backlog.finish(i + "/1");
        }
        assertEquals(Optional.empty(), backlog.take());
        assertEquals(1, offerForEach(0, 1));
    }
}
