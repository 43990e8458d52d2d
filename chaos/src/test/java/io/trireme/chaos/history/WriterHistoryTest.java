package io.trireme.chaos.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;

final class WriterHistoryTest {
    private static List<String> overlaps(String writes) {
        return new WriterHistory(List.of(writes.split(" "))).overlaps();
    }

    @Test
    void writersThatFollowEachOtherDoNotOverlap() {
        assertEquals(List.of(), overlaps("a a b b b c"));
    }

    @Test
    void interleavedWritersOverlap() {
        assertEquals(
                List.of("two writers at once: a wrote 2 times after b had begun"),
                overlaps("a b a b a b"));
    }

    @Test
    void writerThatWakesMuchLaterOverlaps() {
        assertEquals(
                List.of("two writers at once: a wrote 1 times after b had begun"),
                overlaps("a b b c c a"));
    }
}
