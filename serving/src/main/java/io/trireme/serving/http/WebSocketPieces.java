package io.trireme.serving.http;

import java.io.IOException;
import java.util.Base64;

/** Sends each piece of a body as a message, as Kubernetes sends a log. */
final class WebSocketPieces implements WebSocketSink.Cutter {
    private final ReplyChannel channel;
    private final boolean base64;

    WebSocketPieces(ReplyChannel channel, String protocol) {
        this.channel = channel;
        base64 = protocol.equals(WebSocketUpgrade.BASE64);
    }

    @Override
    public void write(byte[] chunk) throws IOException {
        if (base64) {
            channel.writeText(Base64.getEncoder().encode(chunk));
        } else {
            channel.writeBinary(chunk);
        }
    }
}
