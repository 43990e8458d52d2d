package io.trireme.node.kubelet.server;

import io.trireme.apiserver.http.HttpServerConfig;
import io.trireme.apiserver.http.ServerStartException;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.kubelet.RunningPods;
import io.trireme.node.kubelet.image.ImageSender;
import io.trireme.node.kubelet.volumecopy.VolumeTransfer;
import io.trireme.serving.ClientCertificates;
import io.trireme.serving.http.HttpListener;
import io.trireme.serving.http.HttpServer;
import io.trireme.serving.http.PlainTextFailures;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The kubelet's HTTPS server. */
public final class KubeletServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(KubeletServer.class);

    static final int CONNECTIONS_MAX = 1024;

    /** No endpoint takes a body. */
    private static final int BODY_BYTES_MAX = 4096;

    private final HttpServer server;

    private KubeletServer(HttpServer server) {
        this.server = server;
    }

    /**
     * Starts to listen. Connections are closed until there is a serving certificate.
     *
     * @throws ServerStartException the address is taken
     */
    public static KubeletServer open(
            KubeletServerConfig config,
            NodeContext node,
            ContainerRuntime runtime,
            RunningPods pods,
            KubeletReports reports,
            Optional<VolumeTransfer> volumes) {
        var clientCas = config.clientCas();
        var certificates = new ClientCertificates(clientCas);
        var reviews = new ApiReviews(node.client());
        var handler =
                new KubeletHandler(
                        new Authenticator(certificates, reviews, node.clock(), System::nanoTime),
                        new Authorizer(node.nodeName(), reviews, System::nanoTime),
                        pods,
                        new StatusEndpoints(pods, runtime, reports, node),
                        new StatsEndpoints(reports),
                        new LogsEndpoint(pods, runtime, node.clock()),
                        new NodeLogsEndpoint(
                                Path.of("/var/log"), new SystemJournal(List.of("journalctl"))),
                        new StreamEndpoints(pods, runtime),
                        new PodStreams(),
                        new ImageSender(node.client(), runtime),
                        volumes);
        var listener =
                new HttpListener(
                        "kubelet",
                        config.bind(),
                        limits(),
                        new RotatingTls(config.servingCertificate(), clientCas),
                        node.eventLoops(),
                        // Servers and nodes have a certificate of the cluster's CA; pods have
                        // tokens.
                        Optional.of(client ->
                                certificates.find(client, node.clock().instant()).isPresent()));
        return new KubeletServer(
                HttpServer.open(
                        listener, handler, new PlainTextFailures(), node.clock(), node.metrics()));
    }

    private static HttpServerConfig.Limits limits() {
        return HttpServerConfig.Limits.DEFAULT.toBuilder()
                .connectionsMax(CONNECTIONS_MAX)
                .bodyBytesMax(BODY_BYTES_MAX)
                .drainMax(Duration.ofSeconds(2))
                .build();
    }

    /** Also listens at these addresses. Servers do not need them, so a failure is only logged. */
    public void listenAlso(List<InetAddress> hosts) {
        for (InetAddress host : hosts) {
            try {
                if (!host.equals(address().getAddress())) {
                    server.listen(new InetSocketAddress(host, address().getPort()));
                }
            } catch (ServerStartException e) {
                log.atWarn()
                        .addKeyValue("reason", e.getMessage())
                        .log("kubelet API is unavailable at one of the node's addresses");
            }
        }
    }

    /** The address with the real port. */
    public InetSocketAddress address() {
        return server.address();
    }

    /** Ends all streams. */
    @Override
    public void close() {
        server.close();
    }
}
