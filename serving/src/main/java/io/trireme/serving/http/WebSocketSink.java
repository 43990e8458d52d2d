package io.trireme.serving.http;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.BodySource;

import java.io.IOException;
import java.time.Duration;

/** A body that goes out as messages of a WebSocket. */
record WebSocketSink(ReplyChannel channel, FanOut fanOut, Cutter cutter) implements BodySink {
    /** Sends the messages that a body is made of. */
    interface Cutter {
        /** Takes the next bytes of the body; a message may end in later ones. */
        void write(byte[] chunk) throws IOException;
    }

    /**
     * @param protocol agreed to with the client; empty for none
     */
    static WebSocketSink begin(
            ReplyChannel channel, FanOut fanOut, ApiReply.Cut cut, String protocol)
            throws IOException {
        var sink =
                new WebSocketSink(
                        channel,
                        fanOut,
                        switch (cut) {
                            case LINES -> new WebSocketLines(channel);
                            case FRAMES -> new WebSocketFrames(channel);
                            case PIECES -> new WebSocketPieces(channel, protocol);
                        });
        if (cut == ApiReply.Cut.PIECES) {
            // An empty message comes first, so that the client knows that somebody is there.
            sink.write(new byte[0]);
            sink.flush();
        }
        return sink;
    }

    @Override
    public void write(byte[] chunk) throws IOException {
        cutter.write(chunk);
    }

    @Override
    public void flush() {
        channel.flush();
    }

    @Override
    public boolean relay(BodySource source, Duration limit)
            throws IOException, InterruptedException {
        new Relay(channel, cutter::write, source, fanOut).run(limit);
        return true;
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void onClose(Runnable action) {
        channel.onClose(action);
    }
}
