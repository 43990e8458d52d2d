package io.trireme.deploy.kubelet;

import static org.junit.jupiter.api.Assertions.assertAll;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.client.ApiClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.pki.CertificateAuthority;
import io.trireme.config.pki.ClusterPki;
import io.trireme.deploy.TestCluster;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.RunningPods;
import io.trireme.node.kubelet.logs.LogRotator;
import io.trireme.node.kubelet.server.KeyMaterial;
import io.trireme.node.kubelet.server.KubeletReports;
import io.trireme.node.kubelet.server.KubeletServer;
import io.trireme.node.kubelet.server.KubeletServerConfig;
import io.trireme.node.kubelet.stats.NodeStatistics;

import org.junit.jupiter.api.function.Executable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;

/** A real API server, and a kubelet's server in front of a real containerd that runs pod web. */
final class KubeletFixture implements AutoCloseable, RunningPods {
    private static final String POD =
            """
            {"metadata": {"name": "web", "namespace": "default"}, "spec": {
              "nodeName": "n1", "tolerations": [{"operator": "Exists"}], "containers": [
                {"name": "main", "image": "i"}, {"name": "echo", "image": "i", "stdin": true},
                {"name": "chatty", "image": "i"}, {"name": "waiting", "image": "i"}]}}
            """;
    private static final String WAITING =
            """
            {"name": "waiting", "state": {"waiting": {"reason": "ImagePullBackOff"}}}
            """;

    private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<ContainerStatus> statuses =
            new CopyOnWriteArrayList<>(List.of(read(WAITING, ContainerStatus.class)));
    private TestCluster controlPlane;
    private TestContainerd containerd;
    private KubeletServer server;
    private Pod pod;

    void open(Path directory) throws IOException, InterruptedException {
        var eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        opened.push(() -> eventLoops.shutdownGracefully(0, 2, TimeUnit.SECONDS).await());
        containerd = own(new TestContainerd(directory, eventLoops));
        controlPlane =
                own(
                        TestCluster.started(
                                directory.resolve("cluster"),
                                1,
                                "--kubelet-preferred-address-types=InternalIP"));
        containerd.startPod();

        var pki = controlPlane.ca().getParent();
        var node = ClusterPki.openOrCreate(pki, Instant.now()).issueNode("n1");
        var subject =
                new CertificateAuthority.Subject(
                        "system:node:n1", List.of(), List.of("127.0.0.1"), true, false);
        CertificateAuthority.openOrCreate(pki, "ca", Instant.now())
                .issue(pki, "serving", subject, Instant.now());
        var serving =
                new KeyMaterial(
                        Files.readAllBytes(pki.resolve("serving.crt")),
                        Files.readAllBytes(pki.resolve("serving.key")));
        var loopback = InetAddress.getLoopbackAddress();
        var client = client(TlsContexts.mutual(node.ca(), node.certificate(), node.key()));
        // The server uses neither informers nor Events.
        var context =
                new NodeContext(
                        "n1",
                        loopback,
                        client,
                        null,
                        null,
                        eventLoops,
                        InstantSource.system(),
                        new SecureRandom(),
                        new MetricRegistry());
        var config =
                new KubeletServerConfig(
                        new InetSocketAddress(loopback, 0),
                        Files.readAllBytes(node.ca()),
                        () -> Optional.of(serving));
        // The tests ask for neither the pod's statistics nor the configuration.
        var sources =
                new NodeStatistics.Sources(
                        "n1", Path.of("/"), directory, containerd.runtime(), List::of, null);
        var statistics = own(new NodeStatistics(sources, InstantSource.system(), System::nanoTime));
        var reports = new KubeletReports(null, List::of, statistics, null);
        server =
                own(
                        KubeletServer.open(
                                config,
                                context,
                                containerd.runtime(),
                                this,
                                reports,
                                Optional.empty()));
        own(LogRotator.open(containerd.runtime(), InstantSource.system(), Duration.ofMillis(300)));

        var admin = client(adminTls());
        String registered =
                """
                {"metadata": {"name": "n1"}, "status": {
                  "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}],
                  "daemonEndpoints": {"kubeletEndpoint": {"Port": %d}}}}
                """
                        .formatted(server.address().getPort());
        admin.resource(Node.class).create(read(registered, Node.class));
        pod = admin.resource(Pod.class).create(read(POD, Pod.class));
        pod.getStatus().setPhase("Running");
        pod = admin.resource(Pod.class).updateStatus(pod);
    }

    private <T extends AutoCloseable> T own(T part) {
        opened.push(part);
        return part;
    }

    private ApiClient client(SSLContext tls) {
        return new ApiClient(
                own(
                        new HttpTransport(
                                HttpTransportConfig.of(List.of(controlPlane.address()), tls))));
    }

    private static <T> T read(String json, Class<T> type) {
        return ObjectCodec.read(json.getBytes(UTF_8), type);
    }

    TestCluster controlPlane() {
        return controlPlane;
    }

    SSLContext adminTls() {
        return Endpoint.adminTls(controlPlane.files().pkiFolder());
    }

    URI kubelet(String path) {
        return URI.create("https://127.0.0.1:" + server.address().getPort() + path);
    }

    void run(String container, String script) throws InterruptedException {
        String status =
                """
                {"name": "%s", "containerID": "containerd://%s", "state": {"running": {}}}
                """
                        .formatted(container, containerd.run(container, script));
        statuses.add(read(status, ContainerStatus.class));
    }

    @Override
    public boolean awaitSynced(Duration timeout) {
        return true;
    }

    @Override
    public List<Pod> pods() {
        var copy = ObjectCodec.copy(pod);
        copy.getStatus().setContainerStatuses(List.copyOf(statuses));
        return List.of(copy);
    }

    @Override
    public Optional<Pod> findPod(String namespace, String name) {
        return pods().stream()
                .filter(_ -> namespace.equals("default") && name.equals("web"))
                .findFirst();
    }

    @Override
    public Optional<String> findSandboxId(String podUid) {
        return Optional.of(containerd.sandboxId());
    }

    @Override
    public void close() {
        assertAll(opened.stream().<Executable>map(part -> part::close));
    }
}
