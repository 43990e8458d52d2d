package io.trireme.client.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.stream.Stream;

class EventBacklogTest {
    /** An Event is "object/number". */
    private final EventBacklog<String> backlog =
            new EventBacklog<>(
                    event -> event.substring(0, event.indexOf('/')), EventBacklog.WRITERS_MAX);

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

    @Test
    void sustainedBindingsLoseEventsOnlyIfTheyOutnumberTheWriters() {
        assertEquals(4_660, droppedBeside64Bindings(16));
        assertEquals(0, droppedBeside64Bindings(128));
    }

    /** In each of 200 commits of the log, every binding and every writer finishes one write. */
    private static int droppedBeside64Bindings(int writersWhenHalfFull) {
        var events = new EventBacklog<Integer>(String::valueOf, writersWhenHalfFull);
        int writers = 0;
        int dropped = 0;
        for (int commit = 0; commit < 200; commit++) {
            for (int binding = 0; binding < 64; binding++) {
                if (!events.offer(64 * commit + binding)) {
                    dropped++;
                } else if (events.addWriter()) {
                    writers++;
                }
            }
            var written =
                    Stream.generate(events::take).limit(writers).flatMap(Optional::stream).toList();
            written.forEach(events::finish);
            writers = written.size();
        }
        return dropped;
    }
}
