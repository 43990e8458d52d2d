package io.trireme.benchmarks.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.trireme.api.codec.protobuf.Envelope;
import io.trireme.api.codec.protobuf.ObjectMessage;

import java.util.Optional;
import java.util.function.Consumer;

/** The events of a watch of ConfigMaps in protobuf, each after four bytes with its length. */
final class Frames {
    private static final String ENVELOPE_START = "k8s\0";

    private final ByteBuf unfinished = Unpooled.buffer();
    private final ByteBuf last = Unpooled.buffer();

    /** Passes on each event that this part completes. The consumer must read it at once. */
    void split(ByteBuf part, Consumer<ByteBuf> consumer) {
        unfinished.writeBytes(part, part.readerIndex(), part.readableBytes());
        while (unfinished.readableBytes() >= Integer.BYTES
                && unfinished.readableBytes() - Integer.BYTES
                        >= unfinished.getInt(unfinished.readerIndex())) {
            int length = unfinished.readInt();
            consumer.accept(last.clear().writeBytes(unfinished, length));
        }
        unfinished.discardReadBytes();
    }

    /** The resourceVersion of the last whole event. */
    Optional<String> findLastVersion() {
        int start = last.toString(ISO_8859_1).indexOf(ENVELOPE_START);
        if (start < 0) {
            return Optional.empty();
        }
        // The object is an event's last field.
        return Optional.of(
                        Envelope.open(
                                ByteBufUtil.getBytes(last, start, last.writerIndex() - start)))
                .filter(envelope -> envelope.kind().equals("ConfigMap"))
                .map(envelope ->
                        ObjectMessage.require("io.k8s.api.core.v1.ConfigMap")
                                .read(envelope.content())
                                .requiredAt("/metadata/resourceVersion")
                                .asString());
    }
}
