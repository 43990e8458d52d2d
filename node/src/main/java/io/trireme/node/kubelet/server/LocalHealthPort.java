package io.trireme.node.kubelet.server;

import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.FullHttpResponse;
import io.trireme.node.http.HttpPort;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;

/** The kubelet's {@code /healthz} without TLS or authentication, for checkers on the machine. */
public final class LocalHealthPort {
    public static final InetSocketAddress ADDRESS =
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 10248);

    private LocalHealthPort() {}

    /**
     * Logs a port that is in use, since pods run without it.
     *
     * @param problems is called on an event loop
     */
    public static HttpPort open(
            InetSocketAddress address, EventLoopGroup eventLoops, Supplier<List<String>> problems)
            throws InterruptedException {
        var port =
                new HttpPort(
                        eventLoops,
                        address,
                        path ->
                                path.equals("/healthz")
                                        ? respond(problems.get())
                                        : HttpPort.notFound());
        port.listen();
        return port;
    }

    private static FullHttpResponse respond(List<String> problems) {
        return problems.isEmpty()
                ? HttpPort.text(200, "ok")
                : HttpPort.text(500, String.join("\n", problems) + "\n");
    }
}
