package io.trireme.benchmarks.api;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;

/** The events of a watch in JSON, one in each line. */
final class Lines implements WatchEvents {
    private static final byte LINE_END = '\n';

    private final ByteBuf unfinished = Unpooled.buffer();
    private final ByteBuf last = Unpooled.buffer();

    @Override
    public void split(ByteBuf part, Consumer<ByteBuf> consumer) {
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

    @Override
    public Optional<String> findLastVersion() {
        return new HttpConnections.Response(0, last()).findVersion();
    }

    /** The last whole line; empty if there was none. */
    String last() {
        return last.toString(StandardCharsets.UTF_8);
    }
}
