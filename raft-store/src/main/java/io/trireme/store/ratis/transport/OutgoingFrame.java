package io.trireme.store.ratis.transport;

import org.apache.ratis.util.function.CheckedConsumer;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** A {@link Frame} to send. Its body is encoded into the stream, so log entries are not copied. */
record OutgoingFrame(int kind, Body body) {
    /** The most that one TLS record holds (RFC 8446 §5.1). */
    private static final int RECORD_BYTES = 16 << 10;

    record Body(int sizeBytes, CheckedConsumer<OutputStream, IOException> writer) {
        static Body of(byte[] bytes) {
            return new Body(bytes.length, stream -> stream.write(bytes));
        }
    }

    /** Gathers small pieces, because each write to the stream is a TLS record. */
    void write(OutputStream stream) throws IOException {
        var gathered =
                new BufferedOutputStream(
                        stream, Math.min(Frame.HEAD_BYTES + body.sizeBytes(), RECORD_BYTES));
        gathered.write(
                ByteBuffer.allocate(Frame.HEAD_BYTES)
                        .put((byte) kind)
                        .putInt(body.sizeBytes())
                        .array());
        body.writer().accept(gathered);
        gathered.flush();
    }
}
