package io.trireme.serving.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;

/**
 * Sends the lines of a body as text messages, each with its line's end, as Kubernetes sends the
 * events of a watch.
 */
final class WebSocketLines implements WebSocketSink.Cutter {
    private final ReplyChannel channel;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    WebSocketLines(ReplyChannel channel) {
        this.channel = channel;
    }

    @Override
    public void write(byte[] chunk) throws IOException {
        int begin = 0;
        for (int i = 0; i < chunk.length; i++) {
            if (chunk[i] == '\n') {
                line.write(chunk, begin, i + 1 - begin);
                channel.writeText(line.toByteArray());
                line.reset();
                begin = i + 1;
            }
        }
        line.write(chunk, begin, chunk.length - begin);
    }
}
