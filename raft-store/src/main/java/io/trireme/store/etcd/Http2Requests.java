package io.trireme.store.etcd;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;

/** Serves the HTTP/2 streams that cannot be gRPC calls, which are all POST requests. */
final class Http2Requests extends Http2FrameListenerDecorator {
    private final Http2ConnectionHandler connection;
    private final HttpEndpoints endpoints;

    Http2Requests(Http2ConnectionHandler connection, HttpEndpoints endpoints) {
        super(connection.decoder().frameListener());
        this.connection = connection;
        this.endpoints = endpoints;
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int stream,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        CharSequence method = headers.method();
        if (method == null
                || headers.path() == null
                || HttpMethod.POST.asciiName().contentEquals(method)) {
            super.onHeadersRead(
                    context, stream, headers, dependency, weight, exclusive, padding, endOfStream);
            return;
        }
        boolean head = HttpMethod.HEAD.asciiName().contentEquals(method);
        endpoints.serve(
                method.toString(),
                headers.path().toString(),
                response ->
                        context.executor().execute(() -> send(context, stream, response, head)));
    }

    private void send(
            ChannelHandlerContext context,
            int stream,
            HttpEndpoints.Response response,
            boolean headersOnly) {
        if (connection.connection().stream(stream) == null) {
            return; // The client has reset it.
        }
        Http2Headers headers = new DefaultHttp2Headers().status(response.status().codeAsText());
        response.headers().forEach(headers::set);
        var encoder = connection.encoder();
        var _ =
                encoder.writeHeaders(
                        context, stream, headers, 0, headersOnly, context.newPromise());
        if (!headersOnly) {
            var body = Unpooled.wrappedBuffer(response.body());
            var _ = encoder.writeData(context, stream, body, 0, true, context.newPromise());
        }
        connection.flush(context);
    }
}
