package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import io.trireme.config.ConfigSource;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.store.StoreSettings;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.operations.RunnerStarter;
import io.trireme.server.Server;
import io.trireme.store.etcd.EtcdConfig;
import io.trireme.store.etcd.EtcdServer;
import io.trireme.store.etcd.EtcdTls;
import io.trireme.store.ratis.RatisStore;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * A local cluster whose servers run in this process. Closing it stops all that still run. One
 * thread opens and closes servers, and any thread may call them.
 */
public final class TestCluster implements AutoCloseable {
    public static final Duration LIMIT = Duration.ofMinutes(2);
    public static final String FIRST = "server-1";

    /** A busy machine must not end a leader's term. */
    private static final String LONG_LEASES = "lease-duration: 60s\nlease-renew-deadline: 50s\n";

    private static final List<String> WITHOUT_BACKUPS =
            List.of("--backup-interval=0", "--archive-retention=0");

    private final LocalCluster files;
    private final List<String> settings;
    private final Map<String, Server> servers = new TreeMap<>();
    private final Map<String, Runnable> stores = new TreeMap<>();
    private Optional<HttpTransport> transport = Optional.empty();

    private TestCluster(Path folder, int size, List<String> settings) throws IOException {
        boolean isNew = Files.notExists(folder.resolve("pki"));
        if (isNew) {
            PrivateFolder.make(folder);
            ClusterPki.createWithoutRsa(folder.resolve("pki"), Instant.now());
        }
        this.files = LocalCluster.forThisProcess(folder, size);
        this.settings = settings;
        if (isNew) {
            for (String name : names()) {
                Files.writeString(configurationFile(name), LONG_LEASES, StandardOpenOption.APPEND);
            }
        }
    }

    /** The cluster of a directory, which is new if there is none. No server runs yet. */
    public static TestCluster of(Path folder, int size) throws IOException {
        return new TestCluster(folder, size, List.of());
    }

    /**
     * A running cluster that accepts pods, and keeps neither backups nor an archive.
     *
     * @param settings of the form {@code --key=value}; they outlast a restart
     */
    public static TestCluster started(Path folder, int size, String... settings)
            throws IOException {
        var all = Stream.concat(WITHOUT_BACKUPS.stream(), Stream.of(settings)).toList();
        return new TestCluster(folder, size, all).start();
    }

    /** Starts or restarts all servers, and waits until the cluster accepts pods. */
    public TestCluster start() throws IOException {
        try {
            for (String name : names()) {
                open(name);
            }
            awaitReady();
            eventually().until(() -> exists("/api/v1/namespaces/default/serviceaccounts/default"));
            return this;
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Starts or restarts a server, and returns without waiting for a quorum. */
    public Server open(String name, String... overrides) throws IOException {
        close(name);
        var config = configuration(name, overrides);
        servers.put(name, Server.open(config, InstantSource.system(), new SecureRandom()));
        return servers.get(name);
    }

    /** Like {@link #open}, for a server that follows {@code trireme config set}. */
    public Server openFollowingSettings(String name) throws IOException {
        close(name);
        var loaded = new ConfigSource(configurationFile(name), settings).load();
        var clock = InstantSource.system();
        servers.put(name, Server.open(loaded, clock, new SecureRandom(), RunnerStarter.EMBEDDED));
        return servers.get(name);
    }

    /** Starts only a server's store and its etcd API. */
    public RatisStore openStore(String name, String... overrides) {
        close(name);
        var config = configuration(name, overrides);
        var store = RatisStore.open(StoreSettings.of(config), new MetricRegistry());
        stores.put(name, store::close);
        var tls = new EtcdTls(config.etcdCa(), config.etcdCertificate(), config.etcdKey());
        var bind = config.etcd().orElseThrow().bind().socketAddress();
        var etcd = EtcdServer.open(new EtcdConfig(config.clusterId(), bind, Map.of(), tls), store);
        stores.put(
                name,
                () -> {
                    etcd.close();
                    store.close();
                });
        return store;
    }

    /** Waits until each running server has been ready. */
    public void awaitReady() {
        for (Server server : servers.values()) {
            patiently().until(() -> server.ready().isDone() || server.fault().isDone());
            assertFalse(server.fault().isDone(), () -> server.fault().join().toString());
        }
    }

    /** Lets {@code trireme status --dir} take this process for the servers'. */
    public TestCluster withProcessFiles() throws IOException {
        for (String name : names()) {
            files.processes().register(name, ProcessHandle.current());
        }
        return this;
    }

    /** Stops a server or a store, if it runs. */
    public void close(String name) {
        take(name).run();
    }

    /** The servers stop together: the last one would otherwise wait for a quorum. */
    @Override
    public void close() {
        synchronized (this) {
            transport.ifPresent(HttpTransport::close);
            transport = Optional.empty();
        }
        try (var threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
            names().stream()
                    .map(name -> CompletableFuture.runAsync(take(name), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private Runnable take(String name) {
        Server server = servers.remove(name);
        return server != null
                ? server::close
                : Objects.requireNonNullElse(stores.remove(name), () -> {});
    }

    public LocalCluster files() {
        return files;
    }

    public List<String> names() {
        return files.layout().servers().stream().map(one -> one.name()).toList();
    }

    public Path configurationFile(String name) {
        return files.configurationFile(name);
    }

    public ServerConfig configuration(String name, String... overrides) {
        return files.configuration(
                name,
                Stream.concat(settings.stream(), Stream.of(overrides)).toArray(String[]::new));
    }

    public Path ca() {
        return files.admin().ca();
    }

    /** The first server's API. */
    public URI address() {
        return files.layout().servers().getFirst().api().url();
    }

    /** The administrator's kubeconfig for the first server. */
    public synchronized Path kubeconfig() {
        Path file = files.folder().resolve("first.kubeconfig");
        try {
            if (Files.notExists(file)) {
                String balancer = files.layout().balancer().toString();
                String text = Files.readString(files.kubeconfig());
                Files.writeString(file, text.replace(balancer, address().getAuthority()));
            }
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The administrator's connection to the first server that responds. */
    public synchronized HttpTransport transport() {
        if (transport.isEmpty()) {
            var admin = files.admin();
            var config =
                    HttpTransportConfig.of(
                            files.layout().servers().stream().map(one -> one.api().url()).toList(),
                            TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key()));
            transport = Optional.of(new HttpTransport(config.withLimits(LIMIT, LIMIT, LIMIT)));
        }
        return transport.get();
    }

    public ApiClient client() {
        return new ApiClient(transport());
    }

    /** A request whose body is given as YAML and sent as JSON. A PATCH is a merge patch. */
    public static ApiCall call(String method, String path, String yaml) {
        byte[] body =
                yaml.isEmpty()
                        ? new byte[0]
                        : Json.write(YamlTrees.parse(yaml.getBytes(UTF_8)).value());
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        return new ApiCall(method, path, new TreeMap<>(Map.of("content-type", type)), body);
    }

    public ApiResponse send(String method, String path, String yaml) throws InterruptedException {
        return transport().call(call(method, path, yaml));
    }

    /** Sends a request that must succeed, and returns the response's body. */
    public JsonNode require(String method, String path, String yaml) throws InterruptedException {
        var response = send(method, path, yaml);
        assertTrue(response.success(), () -> path + ": " + new String(response.body(), UTF_8));
        return Json.parse(response.body());
    }

    /** The path of the collection may end with a slash. */
    public JsonNode create(String collection, String yaml) throws InterruptedException {
        return require("POST", collection.replaceFirst("/$", ""), yaml);
    }

    public JsonNode get(String path) throws InterruptedException {
        return require("GET", path, "");
    }

    /** The body of any response to a GET. */
    public String text(String path) throws InterruptedException {
        return new String(send("GET", path, "").body(), UTF_8);
    }

    public boolean exists(String path) throws InterruptedException {
        int status = send("GET", path, "").status();
        assertTrue(status == 200 || status == 404, () -> status + " for " + path);
        return status == 200;
    }

    /** Runs a {@code trireme} command with this cluster's directory, and returns all it printed. */
    public String run(int exitCode, String... arguments) {
        var command = new CommandRun();
        var all = Stream.concat(Stream.of(arguments), Stream.of("--dir=" + files.folder()));
        int actual = command.run(all.toArray(String[]::new));
        String printed = command.out.toString() + command.err;
        assertEquals(exitCode, actual, printed);
        return printed;
    }

    public static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    /** A wait that outlasts a busy machine, and that looks at once. */
    public static ConditionFactory patiently() {
        return Awaitility.await().atMost(LIMIT).pollDelay(Duration.ZERO);
    }

    /** Like {@link #patiently}, and an exception means "not yet". */
    public static ConditionFactory eventually() {
        return patiently().ignoreExceptions();
    }
}
