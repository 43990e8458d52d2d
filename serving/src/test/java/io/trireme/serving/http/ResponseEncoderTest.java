package io.trireme.serving.http;

import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpVersion.HTTP_1_1;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class ResponseEncoderTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new ResponseEncoder());

    @Test
    void smallResponseIsOneBufferAndItsBodyIsReleased() {
        String text = "x".repeat(4_000);
        ByteBuf body = Unpooled.copiedBuffer(text, US_ASCII);

        var written = write(new DefaultFullHttpResponse(HTTP_1_1, OK, body));

        assertEquals(List.of("HTTP/1.1 200 OK\r\n\r\n" + text), written);
        assertEquals(0, body.refCnt());
    }

    @Test
    void onlySmallChunksAreJoined() {
        var head = new DefaultHttpResponse(HTTP_1_1, OK);
        HttpUtil.setTransferEncodingChunked(head, true);
        write(head);
        String large = "x".repeat(ResponseEncoder.JOINED_BYTES_MAX);

        assertEquals(List.of("5\r\nevent\r\n"), writeChunk("event"));
        assertEquals(List.of("4000\r\n", large, "\r\n"), writeChunk(large));
        assertEquals(List.of("0\r\n\r\n"), write(LastHttpContent.EMPTY_LAST_CONTENT));
    }

    private List<String> writeChunk(String text) {
        return write(new DefaultHttpContent(Unpooled.copiedBuffer(text, US_ASCII)));
    }

    private List<String> write(Object message) {
        channel.writeOutbound(message);
        var written = new ArrayList<String>();
        for (ByteBuf bytes = channel.readOutbound();
                bytes != null;
                bytes = channel.readOutbound()) {
            written.add(bytes.toString(US_ASCII));
            bytes.release();
        }
        return written;
    }
}
