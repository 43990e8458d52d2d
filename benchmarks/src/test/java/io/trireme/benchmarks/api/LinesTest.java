package io.trireme.benchmarks.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class LinesTest {
    private final Lines lines = new Lines();
    private final List<String> seen = new ArrayList<>();

    private void receive(String part) {
        lines.split(Unpooled.copiedBuffer(part, UTF_8), line -> seen.add(line.toString(UTF_8)));
    }

    @Test
    void lineThatSpansPartsIsJoined() {
        List.of("one\ntw", "", "o and", " a half\nthree\n").forEach(this::receive);

        assertEquals(List.of("one", "two and a half", "three"), seen);
    }

    @Test
    void lastLineLeavesOutAnUnfinishedOne() {
        receive("one\ntwo\nthr");

        assertEquals("two", lines.last());
    }
}
