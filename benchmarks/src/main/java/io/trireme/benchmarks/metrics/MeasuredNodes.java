package io.trireme.benchmarks.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.pki.CertificateAuthority;
import io.trireme.node.hollow.HollowNode;
import io.trireme.node.hollow.HollowNodeConfig;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executors;

/** The nodes of one phase, in the benchmark's process. */
final class MeasuredNodes implements AutoCloseable {
    /** Each hollow node holds a watch, and a connection carries a limited number of streams. */
    private static final int NODES_PER_TRANSPORT = 25;

    private final RunningCluster cluster;
    private final Deque<Runnable> closers = new ArrayDeque<>();

    MeasuredNodes(RunningCluster cluster) {
        this.cluster = cluster;
    }

    /** A client of the server, with connections of its own. */
    ApiClient connect() throws IOException {
        var server = cluster.apiAddress(cluster.servers().getFirst());
        var transport =
                new HttpTransport(HttpTransportConfig.of(List.of(server), cluster.adminTls()));
        closers.push(transport::close);
        return new ApiClient(transport);
    }

    void addHollow(int count, int podsPerNode) throws IOException, InterruptedException {
        var random = new SecureRandom();
        ApiClient client = connect();
        for (int i = 0; i < count; i++) {
            if (i % NODES_PER_TRANSPORT == NODES_PER_TRANSPORT - 1) {
                client = connect();
            }
            var config = HollowNodeConfig.of("node-" + i, i);
            var node =
                    HollowNode.open(
                            config, client, InstantSource.system(), random, new MetricRegistry());
            closers.push(node::close);
            for (int pod = 0; pod < podsPerNode; pod++) {
                byte[] json =
                        """
                        {"metadata": {"namespace": "default", "name": "%s-%d"},
                         "spec": {"nodeName": "%1$s", "containers": [{"name": "main", "image": "web"}]}}
                        """
                                .formatted(config.name(), pod)
                                .getBytes(UTF_8);
                client.resource(Pod.class).create(ObjectCodec.read(json, Pod.class));
            }
        }
    }

    void addKubelets(int count, int containers) throws IOException, InterruptedException {
        Path pki = cluster.admin().ca().getParent();
        var subject =
                new CertificateAuthority.Subject(
                        "kubelet", List.of(), List.of("127.0.0.1"), true, false);
        CertificateAuthority.openOrCreate(pki, "ca", Instant.now())
                .issue(pki, "kubelet", subject, Instant.now());
        var server =
                HttpsServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1024);
        server.setHttpsConfigurator(
                new HttpsConfigurator(
                        TlsContexts.mutual(
                                cluster.admin().ca(),
                                pki.resolve("kubelet.crt"),
                                pki.resolve("kubelet.key"))));
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", exchange -> respond(exchange, containers));
        server.start();
        closers.push(() -> server.stop(0));
        var nodes = connect().resource(Node.class);
        for (int i = 0; i < count; i++) {
            byte[] json =
                    """
                    {"metadata": {"name": "node-%d"}, "status": {"capacity": {"cpu": "64"},
                     "conditions": [{"type": "Ready", "status": "True"}],
                     "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}],
                     "daemonEndpoints": {"kubeletEndpoint": {"Port": %d}}}}
                    """
                            .formatted(i, server.getAddress().getPort())
                            .getBytes(UTF_8);
            nodes.create(ObjectCodec.read(json, Node.class));
        }
    }

    private static void respond(HttpExchange exchange, int containers) throws IOException {
        long now = System.currentTimeMillis();
        String cpu = " " + now / 10_000.0 + " " + now + "\n";
        String memory = " 1.048576e+08 " + now + "\n";
        var text = new StringBuilder();
        text.append("node_cpu_usage_seconds_total").append(cpu);
        text.append("node_memory_working_set_bytes").append(memory);
        for (int i = 0; i < containers; i++) {
            String labels =
                    "{container=\"main\",namespace=\"default\",pod=\"web-5d8f7c9b64-" + i + "\"}";
            text.append("container_cpu_usage_seconds_total").append(labels).append(cpu);
            text.append("container_memory_working_set_bytes").append(labels).append(memory);
            text.append("container_start_time_seconds").append(labels).append(" 1.7e+09\n");
        }
        try (exchange) {
            byte[] body = text.toString().getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
