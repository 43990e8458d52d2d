package io.trireme.serving.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;

import java.io.IOException;
import java.util.Set;

/** Turns an HTTP/1.1 connection into a WebSocket (RFC 6455). */
final class WebSocketUpgrade {
    /** Of what a client may send; more closes the connection. */
    private static final int FRAME_BYTES_MAX = 64 * 1024;

    static final String BASE64 = "base64.binary.k8s.io";
    private static final Set<String> OF_BYTES = Set.of("binary.k8s.io", BASE64);

    private WebSocketUpgrade() {}

    /**
     * The first protocol within the WebSocket that the client asks for and the messages have; empty
     * if there is none. Only pieces depend on it, so for others any is agreed to.
     */
    static String protocol(ApiRequest request, ApiReply.Cut cut) {
        return WebSocketConnection.offeredProtocols(request).stream()
                .filter(name -> cut != ApiReply.Cut.PIECES || OF_BYTES.contains(name))
                .findFirst()
                .orElse("");
    }

    /**
     * Answers the handshake and waits until the connection speaks frames.
     *
     * @param protocol to agree to; empty for none
     * @return false if the request is no handshake that we understand; nothing is sent then
     * @throws IOException the client is gone
     */
    static boolean handshake(ApiRequest request, ApiReply reply, String protocol, Channel channel)
            throws IOException, InterruptedException {
        FullHttpRequest head = head(request);
        String protocols = protocol.isEmpty() ? null : protocol;
        WebSocketServerHandshaker handshaker =
                new WebSocketServerHandshakerFactory("", protocols, false, FRAME_BYTES_MAX)
                        .newHandshaker(head);
        if (handshaker == null) {
            return false;
        }
        var headers = new DefaultHttpHeaders();
        reply.headers().forEach(headers::add);
        var done = channel.newPromise();
        try {
            var _ = handshaker.handshake(channel, head, headers, done);
        } catch (WebSocketHandshakeException _) {
            return false;
        }
        done.await();
        if (!done.isSuccess()) {
            throw new IOException("the client is gone", done.cause());
        }
        var exchanges = channel.pipeline().context(ExchangeHandler.class);
        channel.pipeline().addBefore(exchanges.name(), null, new WebSocketControl());
        return true;
    }

    private static FullHttpRequest head(ApiRequest request) {
        var head =
                new DefaultFullHttpRequest(
                        HttpVersion.HTTP_1_1,
                        HttpMethod.valueOf(request.method()),
                        request.path(),
                        Unpooled.EMPTY_BUFFER);
        request.headers().forEach(head.headers()::add);
        return head;
    }
}
