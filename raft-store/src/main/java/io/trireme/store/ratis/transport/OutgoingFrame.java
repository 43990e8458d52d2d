package io.trireme.store.ratis.transport;

import org.apache.ratis.util.function.CheckedConsumer;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** A {@link Frame} to send. Its body is encoded into the stream, so log entries are not copied. */
record OutgoingFrame(int kind, Body body) {
    record Body(int sizeBytes, CheckedConsumer<OutputStream, IOException> writer) {
        static Body of(byte[] bytes) {
            return new Body(bytes.length, stream -> stream.write(bytes));
        }
    }

    void write(OutputStream stream) throws IOException {
        stream.write(
                ByteBuffer.allocate(Frame.HEAD_BYTES)
                        .put((byte) kind)
                        .putInt(body.sizeBytes())
                        .array());
        body.writer().accept(stream);
    }
}
