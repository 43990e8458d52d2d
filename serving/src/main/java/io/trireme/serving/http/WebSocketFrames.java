package io.trireme.serving.http;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Sends frames, each with its length in four bytes before it, as messages of bytes without these
 * lengths, as Kubernetes sends the events of a watch in protobuf.
 */
final class WebSocketFrames implements WebSocketSink.Cutter {
    private final ReplyChannel channel;

    /** The beginning of a frame whose end has not come yet. */
    private byte[] begun = {};

    WebSocketFrames(ReplyChannel channel) {
        this.channel = channel;
    }

    @Override
    public void write(byte[] chunk) throws IOException {
        var bytes = ByteBuffer.allocate(begun.length + chunk.length).put(begun).put(chunk).flip();
        while (bytes.remaining() >= Integer.BYTES
                && bytes.remaining() - Integer.BYTES >= bytes.getInt(bytes.position())) {
            byte[] message = new byte[bytes.getInt()];
            bytes.get(message);
            channel.writeBinary(message);
        }
        begun = new byte[bytes.remaining()];
        bytes.get(begun);
    }
}
