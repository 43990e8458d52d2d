package io.trireme.store.ratis.transport;

import io.trireme.store.Bytes;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;

/**
 * A message as it travels: its kind in a byte, the size of its body in four, and the body.
 *
 * @param kind of a request the {@link Call#kind}; of an answer {@link #REPLY} or {@link #FAILURE}
 */
record Frame(int kind, Bytes body) {
    static final int REPLY = 0;
    static final int FAILURE = 255;

    static final int HEAD_BYTES = 5;

    /**
     * @throws EOFException if the stream ends, also between two frames
     */
    static Frame read(InputStream stream, int bodyBytesMax) throws IOException {
        var head = ByteBuffer.wrap(readFully(stream, HEAD_BYTES));
        int kind = Byte.toUnsignedInt(head.get());
        long size = Integer.toUnsignedLong(head.getInt());
        if (size > bodyBytesMax) {
            throw new ProtocolException(
                    "a message has %d bytes; the limit is %d".formatted(size, bodyBytesMax));
        }
        return new Frame(kind, Bytes.wrap(readFully(stream, (int) size)));
    }

    private static byte[] readFully(InputStream stream, int sizeBytes) throws IOException {
        var bytes = new byte[sizeBytes];
        if (stream.readNBytes(bytes, 0, sizeBytes) < sizeBytes) {
            throw new EOFException("the peer closed the connection");
        }
        return bytes;
    }
}
