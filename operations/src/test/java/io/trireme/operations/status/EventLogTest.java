package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

final class EventLogTest {
    private final EventLog log = new EventLog();

    static ClusterEvent event(int second, boolean shared) {
        var subject =
                new ClusterEvent.Subject(
                        Optional.of("store"),
                        Optional.empty(),
                        Optional.of("s2"),
                        second,
                        Optional.empty());
        return new ClusterEvent(
                TestView.START.plusSeconds(second),
                "s2",
                shared,
                "election",
                subject,
                "startup",
                "s2 became the Raft leader.");
    }

    private List<Long> terms() {
        return log.after(0).values().stream().map(event -> event.subject().term()).toList();
    }

    @Test
    void emptyLogTakesAPeersWholeHistory() {
        log.merge(List.of(event(2, false), event(1, true)));

        assertEquals(List.of(1L, 2L), terms());
    }

    @Test
    void otherLogCopiesSharedEventsOnce() {
        log.add(event(1, true));

        log.merge(List.of(event(1, true), event(2, false), event(3, true)));
        log.merge(List.of(event(3, true)));

        assertEquals(List.of(1L, 3L), terms());
    }

    @Test
    void droppedEventsDoNotComeBack() {
        var all = IntStream.range(0, 300).mapToObj(second -> event(second, true)).toList();
        all.forEach(log::add);

        log.merge(all);

        assertEquals(256, log.after(0).size());
        assertEquals(List.of(299L, 300L), List.copyOf(log.after(298).keySet()));
    }
}
