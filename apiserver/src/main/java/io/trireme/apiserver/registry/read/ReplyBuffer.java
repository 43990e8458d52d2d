package io.trireme.apiserver.registry.read;

import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.registry.object.StoredObject;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The output of one streamed response. Small objects are gathered into chunks. A large one is read,
 * encoded and sent under a reservation of {@link ReplyMemory}, one at a time.
 */
final class ReplyBuffer {
    static final int CHUNK_BYTES = 64 << 10;

    /** An object up to this size needs no reservation. */
    static final int SMALL_BYTES_MAX = 64 << 10;

    /**
     * Fewer bytes are gathered with what follows. More go out as they are: a thousand watchers send
     * the same array, and need no copy of it.
     */
    private static final int GATHERED_BYTES_MAX = 256;

    private final BodySink sink;
    private final ReplyMemory memory;
    private final SinkBuffer buffer = new SinkBuffer();
    private boolean flushed = true;

    ReplyBuffer(BodySink sink, ReplyMemory memory) {
        this.sink = sink;
        this.memory = memory;
    }

    /** Appends bytes that nobody changes afterwards. */
    void append(byte[] bytes) throws IOException {
        if (bytes.length > GATHERED_BYTES_MAX && buffer.size() == 0) {
            sink.write(bytes);
            flushed = false;
            return;
        }
        buffer.writeBytes(bytes);
        sendFullChunk();
    }

    /** Appends what an encoder writes for an object. */
    void append(StoredObject object, Consumer<ByteArrayOutputStream> encoder)
            throws IOException, InterruptedException {
        if (object.body().sizeBytes() <= SMALL_BYTES_MAX) {
            encoder.accept(buffer);
            sendFullChunk();
            return;
        }
        appendLarge(
                object,
                () -> {
                    var out = new SinkBuffer();
                    encoder.accept(out);
                    return out.finish();
                });
    }

    /** Appends an encoding of an object that other responses may share. */
    void appendShared(StoredObject object, Supplier<byte[]> encoder)
            throws IOException, InterruptedException {
        if (object.body().sizeBytes() <= SMALL_BYTES_MAX) {
            append(encoder.get());
        } else {
            appendLarge(object, encoder);
        }
    }

    private void appendLarge(StoredObject object, Supplier<byte[]> encoder)
            throws IOException, InterruptedException {
        try (var reservation = memory.reserve(object.body().sizeBytes())) {
            byte[] bytes = encoder.get();
            reservation.startSending();
            // In slices, since a sink keeps one write of any size for a slow client.
            for (int from = 0; from < bytes.length; from += CHUNK_BYTES) {
                buffer.write(bytes, from, Math.min(CHUNK_BYTES, bytes.length - from));
                sendFullChunk();
            }
        }
    }

    private void sendFullChunk() throws IOException {
        if (buffer.size() >= CHUNK_BYTES) {
            send();
        }
    }

    /** Hands what is gathered to the sink. */
    void send() throws IOException {
        if (buffer.size() > 0) {
            buffer.moveTo(sink);
            flushed = false;
        }
    }

    /** Sends everything to the client, before a pause in which a watch should hold little. */
    void flush() throws IOException {
        send();
        buffer.shrink();
        if (!flushed) {
            sink.flush();
            flushed = true;
        }
    }
}
