package io.trireme.apiserver.registry.read;

import io.trireme.apiserver.BodySink;

import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** Gathers small pieces of a body; its bytes are copied out of it, so that it makes no garbage. */
final class SinkBuffer extends ByteArrayOutputStream {
    private static final int IDLE_BYTES_MAX = 8 << 10;

    /** Hands over what was gathered, and begins anew. */
    void moveTo(BodySink sink) throws IOException {
        sink.write(buf, count);
        reset();
    }

    /**
     * Ends its use and returns the bytes. A large last write fills the array, which saves a copy.
     */
    byte[] finish() {
        return count == buf.length ? buf : toByteArray();
    }

    /** Frees the array of an empty buffer if it has grown large. */
    void shrink() {
        if (count == 0 && buf.length > IDLE_BYTES_MAX) {
            buf = new byte[0];
        }
    }
}
