package io.trireme.apiserver.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.common.ports.FreePorts;
import io.trireme.serving.http.TestPki;

import org.awaitility.Awaitility;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/** A kube-apiserver process with default admission plugins, over one etcd, on loopback. */
public final class KubeApiServer implements Server, AutoCloseable {
    /** The administrator's bearer token. */
    public static final String TOKEN = "admin";

    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    private final TestPki pki = new TestPki("CN=test-ca");
    private final HttpClient client =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(pki.clientTls())
                    .build();
    private final List<Process> processes = new ArrayList<>();
    private final Path directory;
    private String address = "";

    /**
     * @param directory for data, keys and logs
     */
    public KubeApiServer(Path directory) {
        this.directory = directory;
    }

    /** Starts etcd from the PATH and the given kube-apiserver, and waits until they are ready. */
    public void start(Path program, String... flags) throws IOException, InterruptedException {
        var ports = new FreePorts(RandomGenerator.getDefault());
        String etcd = "http://127.0.0.1:" + ports.next();
        run(
                List.of(),
                "etcd",
                "--unsafe-no-fsync",
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=http://127.0.0.1:" + ports.next());
        int port = ports.next();
        address = "https://127.0.0.1:" + port;
        var tls = pki.writeServerFiles(directory);
        var tokens =
                Files.writeString(
                        directory.resolve("tokens.csv"), TOKEN + ",admin,,system:masters\n");
        run(
                List.of(flags),
                program.toString(),
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--etcd-servers=" + etcd,
                "--tls-cert-file=" + tls.certificate(),
                "--tls-private-key-file=" + tls.key(),
                "--token-auth-file=" + tokens,
                "--authorization-mode=RBAC",
                "--allow-privileged=true",
                "--service-account-issuer=https://kubernetes.default.svc",
                "--service-account-key-file=" + tls.certificate(),
                "--service-account-signing-key-file=" + tls.key(),
                "--service-cluster-ip-range=10.0.0.0/24");
        Awaitility.await()
                .atMost(START_LIMIT)
                .failFast(
                        "a process exited; see " + directory,
                        () -> !processes.stream().allMatch(Process::isAlive))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> send(to("/readyz")).status() == 200);
    }

    /** Starts a kube-controller-manager that acts as the administrator and listens on no port. */
    public void startControllerManager(Path program, String... flags) throws IOException {
        String kubeconfig =
                """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "%s", certificate-authority-data: %s}}]
                users: [{name: test, user: {token: %s}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                current-context: test
                """
                        .formatted(address, pki.caBundle(), TOKEN);
        run(
                List.of(flags),
                program.toString(),
                "--kubeconfig=" + Files.writeString(directory.resolve("kubeconfig"), kubeconfig),
                "--secure-port=0",
                "--leader-elect=false",
                "--flex-volume-plugin-dir=" + directory.resolve("flex-volumes"));
    }

    public URI address() {
        return URI.create(address);
    }

    public SSLContext clientTls() {
        return pki.clientTls();
    }

    /** The minor version, such as 36. */
    int minorVersion() throws IOException, InterruptedException {
        return Integer.parseInt(
                Json.parse(send(to("/version")).body().getBytes(UTF_8))
                        .path("gitVersion")
                        .asString()
                        .split("\\.", -1)[1]);
    }

    private void run(List<String> flags, String... command) throws IOException {
        var log = directory.resolve(Path.of(command[0]).getFileName() + ".log").toFile();
        try {
            var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log);
            builder.command().addAll(flags);
            // Fewer garbage collections save much of these programs' CPU time.
            builder.environment().put("GOGC", "400");
            processes.add(builder.start());
        } catch (IOException e) {
            throw new IOException(
                    "install etcd and kube-apiserver, such as conda-forge's etcd and kubernetes-server",
                    e);
        }
    }

    @Override
    public Response send(Request request) throws IOException, InterruptedException {
        try {
            return send(
                    to(request.path() + "?" + request.query())
                            .header("Content-Type", request.contentType())
                            .method(
                                    request.method(),
                                    HttpRequest.BodyPublishers.ofString(request.body())));
        } catch (IOException e) {
            // kube-apiserver closes the connection when a handler panics, which some inputs cause.
            if (send(to("/livez")).status() != 200) {
                throw e;
            }
            return new Response(500, List.of(), "{}");
        }
    }

    @Override
    public Watch watch(String path, String query) {
        var request = to(path + "?" + query).build();
        // It answers 429 while the cache of a resource fills.
        Stream<String> lines =
                Awaitility.await()
                        .pollInSameThread()
                        .pollDelay(Duration.ZERO)
                        .atMost(START_LIMIT)
                        .until(
                                () -> client.send(request, HttpResponse.BodyHandlers.ofLines()),
                                response -> response.statusCode() != 429)
                        .body();
        var events = new CopyOnWriteArrayList<JsonNode>();
        var reader =
                Thread.ofVirtual()
                        .name("watch-reader")
                        .start(() -> {
                            try {
                                lines.forEach(line -> events.add(Json.parse(line.getBytes(UTF_8))));
                            } catch (UncheckedIOException _) {
                                // One side closed the connection, which ends the watch.
                            }
                        });
        return new Watch(() -> List.copyOf(events), () -> !reader.isAlive(), lines::close);
    }

    private HttpRequest.Builder to(String target) {
        return HttpRequest.newBuilder(URI.create(address + target))
                .header("Authorization", "Bearer " + TOKEN);
    }

    private Response send(HttpRequest.Builder request) throws IOException, InterruptedException {
        var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        var warnings =
                response.headers().allValues("Warning").stream()
                        .map(value -> new String(value.getBytes(ISO_8859_1), UTF_8))
                        .toList();
        return new Response(response.statusCode(), warnings, response.body());
    }

    @Override
    public void close() {
        client.shutdownNow();
        processes.reversed().forEach(process -> process.destroyForcibly().onExit().join());
    }
}
