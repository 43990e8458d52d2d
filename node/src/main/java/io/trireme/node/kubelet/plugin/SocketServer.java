package io.trireme.node.kubelet.plugin;

import static java.util.Objects.requireNonNullElse;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A gRPC service of the kubelet on a Unix socket. Each call runs on a virtual thread. */
public final class SocketServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SocketServer.class);
    private static final int CALLS_PER_CONNECTION_MAX = 100;

    private final Path socket;
    private final EventLoopGroup eventLoops;
    private Optional<Server> server = Optional.empty();

    public SocketServer(Path socket, EventLoopGroup eventLoops) {
        this.socket = socket;
        this.eventLoops = eventLoops;
    }

    /** Logs a failure and returns: a node without this service can still run most pods. */
    public void start(BindableService... services) {
        try {
            // The directory's mode is the service's only access control.
            Files.setAttribute(Files.createDirectories(socket.getParent()), "unix:mode", 0750);
            Files.deleteIfExists(socket);
            server = Optional.of(build(services).start());
        } catch (IOException e) {
            log.atWarn()
                    .addKeyValue("socket", socket)
                    .addKeyValue("reason", requireNonNullElse(e.getCause(), e).toString())
                    .log("cannot listen on a kubelet socket, continuing without its API");
        }
    }

    private Server build(BindableService... services) {
        return NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                .channelType(NioServerDomainSocketChannel.class)
                // A Unix socket has no such option, and Netty warns when it is set.
                .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                .bossEventLoopGroup(eventLoops)
                .workerEventLoopGroup(eventLoops)
                .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
                .executor(call -> Thread.ofVirtual().name("kubelet-socket").start(call))
                .addServices(Stream.of(services).map(BindableService::bindService).toList())
                .build();
    }

    public static <T> void respond(StreamObserver<T> observer, T response) {
        observer.onNext(response);
        observer.onCompleted();
    }

    /** Waits until the listener is closed, because that removes the socket file. */
    @Override
    public void close() {
        try {
            if (server.isPresent()
                    && !server.get().shutdownNow().awaitTermination(3, TimeUnit.SECONDS)) {
                log.atWarn().addKeyValue("socket", socket).log("server did not stop in time");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
