package io.trireme.store.etcd;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.trireme.common.overload.LoadShedder;
import io.trireme.common.pem.Pem;
import io.trireme.store.Store;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

import javax.net.ssl.SSLException;

/** One member's etcd API. The caller opens the store before it, and closes the store after it. */
public final class EtcdServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);

    /** The minimum interval between a client's keepalive pings, as in etcd. */
    private static final long PING_SECONDS_MIN = 5;

    private static final long CLOSE_SECONDS_MAX = 2;

    private final Server server;
    private final ExecutorService calls;
    private final LongRunningCalls lasting;
    private final RequireLeaderMonitor leaderMonitor;
    private final CallMetrics metrics;
    private final ReplaceableSslContext tls;

    private EtcdServer(
            Server server,
            ExecutorService calls,
            LongRunningCalls lasting,
            RequireLeaderMonitor leaderMonitor,
            CallMetrics metrics,
            ReplaceableSslContext tls) {
        this.tls = tls;
        this.server = server;
        this.calls = calls;
        this.lasting = lasting;
        this.leaderMonitor = leaderMonitor;
        this.metrics = metrics;
    }

    /**
     * Starts listening.
     *
     * @throws EtcdStartException if a PEM file cannot be read, or the address is in use
     */
    public static EtcdServer open(EtcdConfig config, Store store) {
        var etcd = new EtcdServices(config, store, InstantSource.system(), System::nanoTime);
        ExecutorService calls =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofVirtual().name("etcd-call-", 0).factory());
        var shed = new LongAdder();
        var dispatch =
                new KvCallDispatch(calls, new LoadShedder(System::nanoTime, shed::increment));
        var leaderMonitor = new RequireLeaderMonitor(store, etcd.lastingCalls()::leaderLost);
        List<ServerServiceDefinition> services =
                etcd.definitions(leaderMonitor::ensureStarted, dispatch);
        var metrics = new CallMetrics(services, shed);
        var endpoints =
                new HttpEndpoints(
                        store,
                        new JsonGateway(services, metrics.tracers(), config.limits()),
                        calls);
        try {
            var tls = new ReplaceableSslContext(sslContext(config.tls()));
            NettyServerBuilder builder =
                    NettyServerBuilder.forAddress(
                                    config.bind(), SharedPort.credentials(tls, endpoints))
                            // gRPC would close every HTTP/1.1 connection after this time,
                            // because it never sees its own handshake. TLS has its own timeout.
                            .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
                            // A window that adapts itself is measured by a ping for nearly each
                            // call.
                            .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                            .maxInboundMessageSize(config.limits().messageBytesMax())
                            .maxConcurrentCallsPerConnection(
                                    config.limits().callsPerConnectionMax())
                            .permitKeepAliveTime(PING_SECONDS_MIN, TimeUnit.SECONDS)
                            .permitKeepAliveWithoutCalls(true)
                            .addTransportFilter(new ClientCertificates())
                            .addStreamTracerFactory(metrics.tracers());
            services.forEach(builder::addService);
            dispatch.install(builder);
            Server server = builder.build().start();
            LOG.atInfo()
                    .addKeyValue("address", server.getListenSockets())
                    .log("etcd API listening");

            return new EtcdServer(server, calls, etcd.lastingCalls(), leaderMonitor, metrics, tls);
        } catch (IOException e) {
            calls.close();
            IOException why = cause(e);
            throw new EtcdStartException(
                    "the etcd API cannot listen on " + config.bind() + ": " + why.getMessage(),
                    why);
        }
    }

    /** Unwraps the operating system's error from gRPC's exception. */
    private static IOException cause(IOException failure) {
        return failure.getCause() instanceof IOException inner ? cause(inner) : failure;
    }

    private static SslContext sslContext(EtcdTls tls) throws IOException {
        return GrpcSslContexts.configure(
                        SslContextBuilder.forServer(
                                Pem.read(tls.key(), Pem::privateKey),
                                Pem.read(tls.certificate(), Pem::certificates)))
                .trustManager(Pem.read(tls.authority(), Pem::certificates))
                .clientAuth(ClientAuth.REQUIRE)
                .build();
    }

    /**
     * Uses another certificate and other client CAs for new connections. Established ones stay
     * open.
     *
     * @throws SSLException if they cannot be used; the previous ones stay in use
     */
    public void reloadTls(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> cas)
            throws SSLException {
        tls.replace(
                GrpcSslContexts.configure(SslContextBuilder.forServer(key, chain))
                        .trustManager(cas)
                        .clientAuth(ClientAuth.REQUIRE)
                        .build());
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.getListenSockets().getFirst();
    }

    /** The metrics of its calls. */
    public CallMetrics metrics() {
        return metrics;
    }

    /**
     * Stops accepting calls, cancels those that wait, gives the others a moment to complete, and
     * then closes the connections.
     */
    @Override
    public void close() {
        leaderMonitor.close();
        server.shutdown();
        lasting.close();
        try {
            if (!server.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                server.shutdownNow();
                server.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
        calls.close();
    }
}
