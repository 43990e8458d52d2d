package io.trireme.serving.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ResponseDecoderTest {
    /** A tilde stands for CR LF. */
    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 200~Content-Length: 2~Content-Length: 2~~ok, content-length=2 ok",
        "HTTP/1.1 200~Content-Length: 9~Transfer-Encoding: chunked~~2~ok~0~~, Transfer-Encoding=chunked ok",
        "HTTP/1.2 200~Content-Length: 9~Transfer-Encoding: chunked~~2~ok~0~~, Transfer-Encoding=chunked ok",
        "HTTP/1.0 200~Content-Length: 2~Transfer-Encoding: chunked~~ok, Content-Length=2 ok",
        "HTTP/1.1 200~Content-Length: 2~Content-Length: 3~~ok, malformed",
        "HTTP/1.1 200~Content-Length: -2~~ok, malformed"
    })
    void headersStateOnlyTheFramingThatWasUsed(String response, String expected) {
        var channel = new EmbeddedChannel(new ResponseDecoder(false, 1024));
        channel.writeInbound(Unpooled.copiedBuffer(response.replace("~", "\r\n"), UTF_8));

        var decoded = new StringBuilder();
        for (Object part : channel.inboundMessages()) {
            if (((HttpObject) part).decoderResult().isFailure()) {
                decoded.append("malformed");
            } else if (part instanceof HttpResponse head) {
                head.headers().forEach(header -> decoded.append(header).append(' '));
            } else {
                decoded.append(((HttpContent) part).content().toString(UTF_8));
            }
        }
        channel.finishAndReleaseAll();
        assertEquals(expected, decoded.toString());
    }
}
