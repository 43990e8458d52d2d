package io.trireme.benchmarks.api;

import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.FullHttpRequest;

/** The client's side of one connection, in one version of HTTP. */
interface Exchanges extends ChannelHandler {
    /** Sends a request and gives its response to the receiver. For the connection's event loop. */
    void send(FullHttpRequest request, Receiver receiver);
}
