package io.trireme.serving.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.trireme.apiserver.ApiReply;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;

final class WebSocketFramesTest {
    private final EmbeddedChannel network = new EmbeddedChannel();
    private final WebSocketSink sink;

    WebSocketFramesTest() throws IOException {
        sink =
                WebSocketSink.begin(
                        new ReplyChannel(network, Duration.ofSeconds(10)),
                        new FanOut(network.eventLoop()),
                        ApiReply.Cut.FRAMES,
                        "");
    }

    @AfterEach
    void close() {
        network.finishAndReleaseAll();
    }

    private String message() {
        sink.flush();
        Object sent = network.readOutbound();
        if (sent == null) {
            return null;
        }
        var frame = assertInstanceOf(BinaryWebSocketFrame.class, sent);
        String text = frame.content().toString(UTF_8);
        frame.release();
        return text;
    }

    @Test
    void framesOfOneWriteAreAMessageEach() throws IOException {
        sink.write("\0\0\0\3one\0\0\0\0\0\0\0\3two".getBytes(UTF_8));
        assertEquals("one", message());
        assertEquals("", message());
        assertEquals("two", message());
        assertNull(message());
    }

    @Test
    void frameThatComesInPartsIsSentWhenItIsWhole() throws IOException {
        sink.write("\0\0".getBytes(UTF_8));
        sink.write("\0\3on".getBytes(UTF_8));
        assertNull(message());
        sink.write("e\0".getBytes(UTF_8));
        assertEquals("one", message());
        assertNull(message());
    }
}
