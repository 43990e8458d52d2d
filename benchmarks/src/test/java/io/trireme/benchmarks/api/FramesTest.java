package io.trireme.benchmarks.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import io.trireme.api.codec.protobuf.WatchFrame;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

class FramesTest {
    private static final BodyTemplate CONFIG_MAP =
            new BodyTemplate(
                    """
                    {"apiVersion":"v1","kind":"ConfigMap","metadata":{"resourceVersion":"%s"}}\
                    """
                            .formatted(BodyTemplate.NUMBER));

    @Test
    void eventsAreJoinedFromSingleBytesAndAnUnfinishedOneIsLeftOut() {
        byte[] first = WatchFrame.of("ADDED", CONFIG_MAP.with(7));
        byte[] second = WatchFrame.of("MODIFIED", CONFIG_MAP.with(Long.MAX_VALUE));
        var stream = Unpooled.copiedBuffer(first, second, first);
        var frames = new Frames();
        var lengths = new ArrayList<Integer>();

        while (stream.readableBytes() > 1) {
            frames.split(stream.readSlice(1), event -> lengths.add(event.readableBytes()));
        }

        assertEquals(List.of(first.length - 4, second.length - 4), lengths);
        assertEquals(Optional.of("" + Long.MAX_VALUE), frames.findLastVersion());
    }
}
