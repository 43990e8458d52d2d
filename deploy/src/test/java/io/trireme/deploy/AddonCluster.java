package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.YamlTrees;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.store.StoreSettings;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.node.linux.Commands;
import io.trireme.server.Server;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.RatisStore;

import org.awaitility.core.ConditionFactory;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Servers in this process, with the command {@code trireme addon} and a client for them. */
final class AddonCluster implements AutoCloseable {
    private LocalCluster cluster;
    private final Map<String, Server> servers = new TreeMap<>();
    private HttpTransport transport;

    void start(Path directory, int count) throws IOException {
        cluster = LocalCluster.forThisProcess(directory.resolve("cluster"), count);
        var addresses = new ArrayList<URI>();
        for (var member : cluster.layout().servers()) {
            start(member.name());
            addresses.add(URI.create("https://" + member.api()));
        }
        var admin = cluster.admin();
        transport =
                new HttpTransport(
                        HttpTransportConfig.of(
                                addresses,
                                TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key())));
        eventually().until(() -> exists("/api/v1/namespaces/default/serviceaccounts/default"));
        eventually()
                .until(() ->
                        new CommandRun().run(arguments("enable", "ingress", "--dry-run")) == 0);
    }

    void start(String server) throws IOException {
        var config = cluster.configuration(server, "--backup-interval=0", "--archive-retention=0");
        servers.put(server, Server.open(config, InstantSource.system(), new SecureRandom()));
    }

    @Override
    public void close() {
        if (transport != null) {
            transport.close();
        }
        servers.values().forEach(Server::close);
    }

    void stop(String server) {
        servers.remove(server).close();
    }

    /** Restarts the only server with further keys, given as lines of a key and its value. */
    void load(Path fixture) throws IOException {
        stop("server-1");
        try (var store =
                RatisStore.open(
                        StoreSettings.of(cluster.configuration("server-1")),
                        new MetricRegistry())) {
            for (String line : Files.readAllLines(fixture)) {
                String[] entry = line.split(" ", 2);
                eventually()
                        .until(() ->
                                store.commit(
                                                Transaction.put(
                                                        Bytes.utf8(entry[0]), Bytes.utf8(entry[1])))
                                        .succeeded());
            }
        }
        start("server-1");
    }

    /** Runs the real helm as the administrator, and returns its output. */
    String helm(String... arguments) throws IOException, InterruptedException {
        Path kubeconfig = cluster.folder().resolve("helm.kubeconfig");
        var admin = cluster.admin();
        Files.writeString(
                kubeconfig,
                """
                clusters: [{name: a, cluster: {server: 'https://%s', certificate-authority: '%s'}}]
                users: [{name: a, user: {client-certificate: '%s', client-key: '%s'}}]
                contexts: [{name: a, context: {cluster: a, user: a}}]
                """
                        .formatted(
                                cluster.layout().servers().getFirst().api(),
                                admin.ca(),
                                admin.certificate(),
                                admin.key()));
        var helm = List.of("helm", "--kubeconfig=" + kubeconfig, "--kube-context=a");
        var cache = Map.of("KUBECACHEDIR", cluster.folder().resolve("cache").toString());
        return new Commands(helm, cache, Integer.MAX_VALUE)
                .run(List.of(arguments), "", Duration.ofMinutes(2));
    }

    String upgradeCheck() {
        var command = new CommandRun();
        var _ = command.run("upgrade", "check", "server-1", "--dir=" + cluster.folder());
        return command.out.toString() + command.err;
    }

    ApiClient client() {
        return new ApiClient(transport);
    }

    private String[] arguments(String... arguments) {
        var all = new ArrayList<>(List.of("addon", "--dir=" + cluster.folder()));
        all.addAll(List.of(arguments));
        return all.toArray(String[]::new);
    }

    /** Runs the command, and returns all that it printed. */
    String addon(int exitCode, String... arguments) {
        var command = new CommandRun();
        int actual = command.run(arguments(arguments));
        String printed = command.out.toString() + command.err;
        assertEquals(exitCode, actual, printed);
        return printed;
    }

    JsonNode status(String name) {
        return Json.parse(addon(0, "list", "-o=json").getBytes(UTF_8))
                .path("addons")
                .valueStream()
                .filter(one -> one.path("name").asString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    static ApiCall call(String method, String path, String yaml) {
        byte[] body =
                yaml.isEmpty()
                        ? new byte[0]
                        : Json.write(YamlTrees.parse(yaml.getBytes(UTF_8)).value());
        return new ApiCall(
                method, path, new TreeMap<>(Map.of("content-type", "application/json")), body);
    }

    ApiResponse send(String method, String path, String yaml) throws InterruptedException {
        return transport.call(call(method, path, yaml));
    }

    void create(String collection, String yaml) throws InterruptedException {
        var response = send("POST", collection.substring(0, collection.length() - 1), yaml);
        assertEquals(201, response.status(), () -> new String(response.body(), UTF_8));
    }

    JsonNode get(String path) throws InterruptedException {
        var response = transport.call(ApiCall.get(path));
        assertEquals(200, response.status(), path);
        return Json.parse(response.body());
    }

    boolean exists(String path) throws InterruptedException {
        int status = transport.call(ApiCall.get(path)).status();
        assertTrue(status == 200 || status == 404, () -> status + " for " + path);
        return status == 200;
    }

    static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(2)).ignoreExceptions();
    }
}
