package io.trireme.benchmarks.api;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Splits a stream into lines, wherever its parts end. For one thread. */
final class Lines {
    private static final byte LINE_END = '\n';

    private final ByteBuf unfinished = Unpooled.buffer();
    private final ByteBuf last = Unpooled.buffer();

    /** Passes on each line that this part completes. The consumer must read it at once. */
    void split(ByteBuf part, Consumer<ByteBuf> consumer) {
        int from = part.readerIndex();
        int end = part.indexOf(from, part.writerIndex(), LINE_END);
        while (end >= 0) {
            last.clear().writeBytes(unfinished).writeBytes(part, from, end - from);
            unfinished.clear();
            consumer.accept(last);
            from = end + 1;
            end = part.indexOf(from, part.writerIndex(), LINE_END);
        }
        unfinished.writeBytes(part, from, part.writerIndex() - from);
    }

    /** The last whole line; empty if there was none. */
    String last() {
        return last.toString(StandardCharsets.UTF_8);
    }
}
