package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.client.tls.TlsContexts;
import io.trireme.config.Settings;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.store.Bytes;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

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
import java.util.stream.Collectors;
import java.util.zip.ZipInputStream;

/** Each release's data opens whole, and a server on it reports the released fields and metrics. */
final class ReleasedDataIT {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir private Path stored;
    @TempDir private Path directory;

    private void unpack(Released release) throws IOException {
        try (var zip = new ZipInputStream(Files.newInputStream(release.file("stored.zip")))) {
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
        "FIRST,format-1.backup",
        "FIRST,format-2.backup",
        "SECOND,format-3.backup",
        "THIRD,format-3.backup"
    })
    void backupIsRestoredWithEveryKey(Released release, String name) throws IOException {
        unpack(release);
        JsonNode keys = JSON.readTree(stored.resolve(name + ".keys")).get("kvs");
        Path cluster = directory.resolve("cluster");
        var command = new CommandRun();

        var arguments =
                new ArrayList<>(
                        List.of(
                                "backup",
                                "restore",
                                stored.resolve(name).toString(),
                                "--dir=" + cluster,
                                "--servers=1",
                                "--nodes=0",
                                "--port=0",
                                "-o",
                                "json"));
        if (release != Released.FIRST) {
            arguments.add("--recovery-key=" + stored.resolve("recovery.key"));
        }
        int code = command.run(arguments.toArray(String[]::new));

        assertEquals(0, code, command.err::toString);
        assertEquals(keys.size(), JSON.readTree(command.out.toString()).at("/backup/keys").asInt());
        try (var members = LocalMembers.of(cluster, 1)) {
            var store = members.open("server-1");
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> store.range(RangeRequest.of(bytes(keys.get(0), "key"))) != null);
            for (JsonNode key : keys) {
                var found =
                        ((RangeOutcome.Found) store.range(RangeRequest.of(bytes(key, "key"))))
                                .entries()
                                .getFirst();
                assertEquals(bytes(key, "value"), found.value());
                assertEquals(key.get("mod_revision").asLong(), found.modified().value());
            }
        }
    }

    private static Bytes bytes(JsonNode key, String field) {
        return Bytes.wrap(Base64.getDecoder().decode(key.path(field).asString("")));
    }

    @ParameterizedTest
    @EnumSource
    void serverOnTheDataDirectoryServesItsObjectsAndTheReleasedFields(Released release)
            throws Exception {
        unpack(release);
        var released = Settings.load(stored.resolve("server.yaml"), List.of());
        var cluster = LocalCluster.forThisProcess(directory, 1);
        var config =
                cluster.configuration(
                        "server-1",
                        "--cluster-id=" + released.requireText("cluster-id"),
                        "--data-dir="
                                + stored.resolve(released.requirePath("data-dir").getFileName()));
        if (release != Released.FIRST) {
            Files.write(
                    config.pkiDir().resolve("encryption.key"),
                    Files.readAllBytes(stored.resolve("encryption.key")));
        }
        cluster.processes().register("server-1", ProcessHandle.current());
        var admin = cluster.admin();
        var tls = TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
        try (var _ = ControlPlane.open(config, InstantSource.system(), new SecureRandom());
                var http = HttpClient.newBuilder().sslContext(tls).build()) {
            var api = new Api(http, "https://" + config.apiBind());
            await().atMost(LIMIT).ignoreExceptions().until(() -> api.get("/readyz").equals("ok"));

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
            await().atMost(LIMIT).untilAsserted(() -> assertReports(release, api));
            if (release == Released.FIRST) {
                assertMetricsApiWaitsForTheUpgrade(api);
            }
        }
    }

    /** Servers of 0.1.0 would respond with 404 to an API that this one advertises. */
    private static void assertMetricsApiWaitsForTheUpgrade(Api api) throws Exception {
        // The metrics server starts before the controllers.
        await().atMost(LIMIT)
                .until(
                        () -> api.get("/metrics").lines(),
                        lines ->
                                lines.anyMatch(
                                        line -> line.matches("leader_election_master_status.* 1")));
        assertFalse(api.get("/apis").contains("metrics.k8s.io"));
        api.post("/trireme/v1/upgrade");
        await().atMost(LIMIT).until(() -> api.get("/apis").contains("metrics.k8s.io"));
    }

    private void assertReports(Released release, Api api) throws Exception {
        for (String route :
                release == Released.FIRST
                        ? List.of("status", "leaders", "members")
                        : List.of("status", "leaders", "members", "cluster")) {
            assertFieldsKept(
                    release.file("v1-" + route + ".json"), api.get("/trireme/v1/" + route));
        }
        var status = new CommandRun();
        // The balancer and the stored cluster's node do not run here.
        assertEquals(
                1, status.run("status", "-o", "json", "--dir=" + directory), status.out::toString);
        for (JsonNode problem : JSON.readTree(status.out.toString()).path("problems")) {
            assertTrue(
                    problem.path("severity").asString().equals("warning")
                            || Set.of("process-down", "node-not-ready")
                                    .contains(problem.path("id").asString()),
                    problem::toString);
        }
        assertFieldsKept(release.file("status.json"), status.out.toString());
        release.assertKept(
                "metrics.txt",
                api.get("/metrics")
                        .lines()
                        .filter(line -> line.startsWith("# TYPE "))
                        .map(line -> line.split(" ", -1)[2])
                        .collect(Collectors.toSet()));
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

    private static void assertFieldsKept(Path file, String current) {
        Set<String> missing = fields("", JSON.readTree(file));
        missing.removeAll(fields("", JSON.readTree(current)));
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

        void post(String path) throws IOException, InterruptedException {
            var request =
                    HttpRequest.newBuilder(URI.create(address + path))
                            .POST(HttpRequest.BodyPublishers.noBody());
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertEquals(200, response.statusCode(), response::body);
        }
    }
}
