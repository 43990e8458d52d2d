package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.client.tls.TlsContexts;
import io.trireme.config.ConfigSource;
import io.trireme.config.ServerConfig;
import io.trireme.config.Settings;
import io.trireme.config.store.StoreSettings;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.operations.RunnerStarter;
import io.trireme.operations.recovery.Founding;
import io.trireme.protection.encryption.Encryption;
import io.trireme.server.Server;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Store;
import io.trireme.store.ratis.RatisStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;

/**
 * The data of every release opens whole. {@code record.sh}, beside the fixtures, has recorded it.
 */
final class ReleasedDataIT {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static final Path RELEASED = Path.of("src/test/resources/released");

    private static final String BINDINGS = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings";

    /** The release whose status fields and metrics must remain. */
    private static final String LAST = "0.4.0";

    /** It had neither an encryption key nor a recovery key. */
    private static final String KEYLESS = "0.1.0";

    /** The archive leaves out the renewals of these keys. */
    private static final List<String> HEARTBEATS =
            List.of("/registry/coordination.k8s.io/leases/", "/registry/core/nodes/");

    @TempDir private Path stored;
    @TempDir private Path directory;

    private void unpack(String release) throws IOException {
        try (var zip =
                new ZipInputStream(Files.newInputStream(RELEASED.resolve(release, "stored.zip")))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = stored.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? target : target.getParent());
                if (!entry.isDirectory()) {
                    Files.copy(zip, target);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.1.0,format-1.backup",
        "0.1.0,format-2.backup",
        "0.2.0,format-3.backup",
        "0.3.0,format-3.backup",
        "0.4.0,format-3.backup"
    })
    void backupIsRestoredWithEveryKey(String release, String name) throws IOException {
        unpack(release);
        List<JsonNode> keys = keys(name);

        JsonNode result =
                release.equals(KEYLESS) ? restore(name) : restore(name, key("recovery.key"));

        assertEquals(keys.size(), result.at("/backup/keys").asInt());
        try (var store = openRestored()) {
            assertHolds(keys, store);
            if (release.equals(LAST)) {
                assertChartIsTheOneThatChartsItLoads(store);
            }
        }
    }

    /** That fixture is in plaintext, so that it can be loaded into any cluster. */
    private void assertChartIsTheOneThatChartsItLoads(Store store) throws IOException {
        String[] line =
                Files.readAllLines(RELEASED.resolve(LAST, "charts.txt")).get(1).split(" ", 2);
        try (var encryption = new Encryption(restoredConfig(), store)) {
            assertEquals(line[1], entry(encryption.store(), Bytes.utf8(line[0])).value().toUtf8());
        }
    }

    @Test
    void offSiteArchiveIsRestoredWithEveryKey() throws IOException {
        unpack(LAST);
        List<JsonNode> keys = keys("format-3.backup");
        long revision = keys.stream().mapToLong(ReleasedDataIT::modified).max().orElseThrow();

        JsonNode result = restore("off-site", key("recovery.key"), "--to-revision=" + revision);

        assertEquals(keys.size(), result.at("/backup/keys").asInt());
        assertRestoredUpTo(revision, keys);
    }

    @Test
    void offSiteArchiveIsRestoredToAMomentBeforeItsKeyWasReplaced() throws IOException {
        unpack(LAST);
        List<JsonNode> keys = keys("format-3.backup");
        long revision =
                keys.stream()
                        .filter(key -> bytes(key, "key").toUtf8().endsWith("addons:spec:stored"))
                        .mapToLong(ReleasedDataIT::modified)
                        .findFirst()
                        .orElseThrow();

        restore("off-site", key("old-recovery.key"), "--to-revision=" + revision);

        assertRestoredUpTo(revision, keys);
    }

    private void assertRestoredUpTo(long revision, List<JsonNode> keys) throws IOException {
        try (var store = openRestored()) {
            assertHolds(
                    keys.stream()
                            .filter(key -> modified(key) <= revision && !isHeartbeat(key))
                            .toList(),
                    store);
        }
    }

    private static boolean isHeartbeat(JsonNode key) {
        return HEARTBEATS.stream().anyMatch(bytes(key, "key").toUtf8()::startsWith);
    }

    private List<JsonNode> keys(String backup) {
        return JSON.readTree(stored.resolve(backup + ".keys")).get("kvs").valueStream().toList();
    }

    private String key(String name) {
        return "--recovery-key=" + stored.resolve(name);
    }

    private JsonNode restore(String source, String... options) {
        var arguments =
                new ArrayList<>(List.of("backup", "restore", stored.resolve(source).toString()));
        arguments.addAll(List.of("--servers=1", "--nodes=0", "--port=0"));
        arguments.addAll(List.of(options));
        return run(0, arguments.toArray(String[]::new));
    }

    private JsonNode run(int exitCode, String... arguments) {
        var command = new CommandRun();
        var all = Stream.concat(Stream.of(arguments), Stream.of("-o=json", "--dir=" + cluster()));
        assertEquals(
                exitCode,
                command.run(all.toArray(String[]::new)),
                () -> command.out.toString() + command.err);
        return JSON.readTree(command.out.toString());
    }

    private Path cluster() {
        return directory.resolve("cluster");
    }

    private ServerConfig restoredConfig() throws IOException {
        return LocalCluster.forThisProcess(cluster(), 1).configuration("server-1");
    }

    private RatisStore openRestored() throws IOException {
        return RatisStore.open(StoreSettings.of(restoredConfig()), new MetricRegistry());
    }

    private static void assertHolds(List<JsonNode> keys, Store store) {
        await().atMost(LIMIT).ignoreExceptions().until(() -> store.currentRevision() != null);
        for (JsonNode key : keys) {
            KeyValue found = entry(store, bytes(key, "key"));
            assertEquals(bytes(key, "value"), found.value(), found.key()::toUtf8);
            assertEquals(modified(key), found.modified().value(), found.key()::toUtf8);
        }
    }

    private static KeyValue entry(Store store, Bytes key) {
        var entries = ((RangeOutcome.Found) store.range(RangeRequest.of(key))).entries();
        assertEquals(1, entries.size(), key::toUtf8);
        return entries.getFirst();
    }

    private static long modified(JsonNode key) {
        return key.get("mod_revision").asLong();
    }

    private static Bytes bytes(JsonNode key, String field) {
        return Bytes.wrap(Base64.getDecoder().decode(key.path(field).asString("")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0"})
    void serverOnTheDataDirectoryServesItsObjects(String release) throws Exception {
        unpack(release);
        var cluster = LocalCluster.forThisProcess(cluster(), 1);
        var loaded = adopt(release, cluster);
        ServerConfig config = loaded.config();
        cluster.processes().register("server-1", ProcessHandle.current());
        var admin = cluster.admin();
        var tls = TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
        try (var _ =
                        Server.open(
                                loaded,
                                InstantSource.system(),
                                new SecureRandom(),
                                RunnerStarter.EMBEDDED);
                var http = HttpClient.newBuilder().sslContext(tls).build()) {
            var api = new Api(http, "https://" + config.apiBind());
            await().atMost(LIMIT).ignoreExceptions().until(() -> api.get("/readyz").equals("ok"));

            assertEquals(
                    "trireme-store 6",
                    Files.readAllLines(config.dataDir().resolve("member")).getFirst(),
                    "converted before it is ready, and no further, so that 0.4.0 can open it");
            for (JsonNode object : JSON.readTree(stored.resolve("objects.json")).get("items")) {
                JsonNode served = JSON.readTree(api.get(path(object)));
                for (String part :
                        List.of(
                                "/metadata/uid",
                                "/metadata/annotations",
                                "/spec",
                                "/data",
                                "/binaryData",
                                "/rules")) {
                    assertEquals(object.at(part), served.at(part), path(object) + part);
                }
            }
            await().atMost(LIMIT).until(() -> !api.get(BINDINGS).contains("\"trireme:nodes\""));
            assertTrue(api.get(BINDINGS).contains("\"cluster-admin\""));
            if (release.equals(LAST)) {
                assertTrue(
                        api.get("/api/v1/namespaces/shop/configmaps").contains("after-the-backup"));
                await().atMost(LIMIT).untilAsserted(this::assertAddonsAndSettings);
                await().atMost(LIMIT).untilAsserted(() -> assertReports(api));
            }
        }
    }

    /** Gives a new local cluster's server the recorded data directory, keys and marker files. */
    private ConfigSource.Loaded adopt(String release, LocalCluster cluster) throws IOException {
        var released = Settings.load(stored.resolve("server.yaml"), List.of());
        Path data = stored.resolve(released.requirePath("data-dir").getFileName());
        Path pki = cluster.pkiFolder();
        if (!release.equals(KEYLESS)) {
            Files.write(
                    pki.resolve("encryption.key"),
                    Files.readAllBytes(stored.resolve("encryption.key")));
        }
        var overrides = new ArrayList<String>();
        overrides.add("--cluster-id=" + released.requireText("cluster-id"));
        overrides.add("--data-dir=" + data);
        if (release.equals(LAST)) {
            overrides.add("--archive-url=" + stored.resolve("off-site"));
            Files.write(
                    pki.resolve("recovery.key"),
                    Files.readAllBytes(stored.resolve("recovery.key")));
            try (var markers = Files.list(stored.resolve("markers"))) {
                for (Path marker : markers.toList()) {
                    Files.copy(marker, pki.resolve(marker.getFileName()));
                }
            }
        }
        var loaded = new ConfigSource(cluster.configurationFile("server-1"), overrides).load();
        if (release.equals(LAST)) {
            assertTrue(new Founding(loaded.config()).hasHappened());
            assertEquals("5", loaded.cluster().entries().get("backup-retention").value());
        }
        return loaded;
    }

    private void assertAddonsAndSettings() {
        assertEquals(JSON.readTree(stored.resolve("addons.json")), run(0, "addon", "list"));
        assertEquals(
                clusterSettings(JSON.readTree(stored.resolve("settings.json"))),
                clusterSettings(run(0, "config", "get")));
    }

    private static List<JsonNode> clusterSettings(JsonNode result) {
        return result.get("settings")
                .valueStream()
                .filter(one -> one.get("source").asString().equals("cluster setting"))
                .toList();
    }

    private void assertReports(Api api) throws Exception {
        for (String route : List.of("status", "leaders", "members", "cluster")) {
            assertFieldsKept(
                    "v1-" + route + ".json", JSON.readTree(api.get("/trireme/v1/" + route)));
        }
        // The balancer and the stored cluster's node do not run here.
        JsonNode status = run(1, "status");
        for (JsonNode problem : status.path("problems")) {
            assertTrue(
                    problem.path("severity").asString().equals("warning")
                            || Set.of("process-down", "node-not-ready")
                                    .contains(problem.path("id").asString()),
                    problem::toString);
        }
        assertFieldsKept("status.json", status);
        var missing = new TreeSet<>(Files.readAllLines(RELEASED.resolve(LAST, "metrics.txt")));
        api.get("/metrics")
                .lines()
                .filter(line -> line.startsWith("# TYPE "))
                .forEach(line -> missing.remove(line.split(" ", -1)[2]));
        assertEquals(Set.of(), missing, "released metrics are missing");
    }

    private static String path(JsonNode object) {
        String version = object.get("apiVersion").asString();
        return "/%s/%s/namespaces/shop/%ss/%s"
                .formatted(
                        version.contains("/") ? "apis" : "api",
                        version,
                        object.get("kind").asString().toLowerCase(Locale.ROOT),
                        object.at("/metadata/name").asString());
    }

    private static void assertFieldsKept(String name, JsonNode current) {
        Path file = RELEASED.resolve(LAST, name);
        Set<String> missing = fields("", JSON.readTree(file));
        missing.removeAll(fields("", current));
        assertTrue(missing.isEmpty(), () -> "released in " + file + " but missing: " + missing);
    }

    private static Set<String> fields(String path, JsonNode node) {
        var paths = new TreeSet<>(List.of(path));
        if (node.isArray()) {
            node.forEach(item -> paths.addAll(fields(path + "[]", item)));
        }
        node.properties()
                .forEach(field ->
                        paths.addAll(fields(path + "." + field.getKey(), field.getValue())));
        return paths;
    }

    private record Api(HttpClient http, String address) {
        String get(String path) throws IOException, InterruptedException {
            return http.send(
                            HttpRequest.newBuilder(URI.create(address + path)).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }
}
