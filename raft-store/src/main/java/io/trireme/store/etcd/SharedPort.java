package io.trireme.store.etcd;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AsciiString;

/**
 * TLS for a port that serves both gRPC and {@link HttpEndpoints}. gRPC's own negotiator closes a
 * connection that is not HTTP/2, and it has no public way to share a port; this uses the internal
 * one that its xDS and ALTS modules use.
 */
final class SharedPort implements InternalProtocolNegotiator.ProtocolNegotiator {
    private final SslContext tls;
    private final HttpEndpoints endpoints;

    private SharedPort(SslContext tls, HttpEndpoints endpoints) {
        this.tls = tls;
        this.endpoints = endpoints;
    }

    static ServerCredentials credentials(SslContext tls, HttpEndpoints endpoints) {
        return InternalNettyServerCredentials.create(new SharedPort(tls, endpoints));
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of("https");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return InternalProtocolNegotiators.waitUntilActiveHandler(
                new Handshake(grpc), grpc.getNegotiationLogger());
    }

    @Override
    public void close() {}

    /** Waits for the handshake, then gives way to the handlers of the negotiated protocol. */
    private final class Handshake extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler grpc;
        private ProtocolNegotiationEvent negotiation =
                InternalProtocolNegotiationEvent.getDefault();
        private SslHandler ssl;

        Handshake(GrpcHttp2ConnectionHandler grpc) {
            this.grpc = grpc;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            ssl = tls.newHandler(context.alloc());
            context.pipeline().addBefore(context.name(), null, ssl);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            switch (event) {
                case ProtocolNegotiationEvent begun -> negotiation = begun;
                case SslHandshakeCompletionEvent done when !done.isSuccess() ->
                        context.fireExceptionCaught(done.cause());
                case SslHandshakeCompletionEvent _
                        when ApplicationProtocolNames.HTTP_2.equals(ssl.applicationProtocol()) ->
                        serveHttp2(context);
                case SslHandshakeCompletionEvent _ -> serveHttp1(context);
                default -> context.fireUserEventTriggered(event);
            }
        }

        private void serveHttp1(ChannelHandlerContext context) {
            var requests =
                    new Http1Requests(endpoints, ClientCertificates.of(ssl.engine().getSession()));
            context.pipeline()
                    .addAfter(context.name(), null, requests)
                    .addAfter(context.name(), null, new HttpServerExpectContinueHandler())
                    .replace(context.name(), null, new HttpServerCodec());
        }

        private void serveHttp2(ChannelHandlerContext context) {
            grpc.decoder()
                    .frameListener(
                            new Http2Requests(
                                    grpc,
                                    endpoints,
                                    ClientCertificates.of(ssl.engine().getSession())));
            Attributes attributes =
                    InternalProtocolNegotiationEvent.getAttributes(negotiation).toBuilder()
                            .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, ssl.engine().getSession())
                            .build();
            context.pipeline()
                    .replace(
                            context.name(),
                            null,
                            InternalProtocolNegotiators.grpcNegotiationHandler(grpc));
            context.fireUserEventTriggered(
                    InternalProtocolNegotiationEvent.withAttributes(negotiation, attributes));
        }
    }
}
