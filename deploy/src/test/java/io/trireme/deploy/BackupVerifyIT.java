package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.cluster.LocalSettings;
import io.trireme.protection.archive.ArchiveSource;
import io.trireme.protection.backup.RestorePoint;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** {@code backup verify} of what a stopped cluster has left. */
final class BackupVerifyIT {
    @TempDir private static Path site;
    private static LocalCluster cluster;
    private static Path offSite;
    private static Path key;
    private static long revision;

    /** The cluster's webhook, which nothing may call. */
    private static ServerSocketChannel production;

    @TempDir private Path work;
    @TempDir private Path copy;

    @BeforeAll
    static void runCluster() throws Exception {
        production =
                ServerSocketChannel.open()
                        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        production.configureBlocking(false);
        offSite = Files.createDirectory(site.resolve("off-site"));
        var servers = TestCluster.of(site.resolve("cluster"), 1);
        cluster = servers.files();
        LocalSettings.change(cluster, Map.of("archive-url", offSite.toString()), List.of());
        var config = cluster.configuration("server-1");
        key = Files.copy(RecoveryKey.file(config.pkiDir()), site.resolve("key"));
        try (var _ = servers.start()) {
            var api = servers.transport();
            var patiently = eventually();
            patiently.untilAsserted(() -> assertTrue(lastRevision() > 0));
            patiently.until(() -> api.call(ApiCall.get("/api/v1/namespaces/default")).success());
            var secret =
                    new ApiCall(
                            "POST",
                            "/api/v1/namespaces/default/secrets",
                            new TreeMap<>(Map.of("content-type", "application/yaml")),
                            "{metadata: {name: a}, stringData: {b: c}}".getBytes(UTF_8));
            revision =
                    Long.parseLong(
                            JsonMapper.shared()
                                    .readTree(api.call(secret).body())
                                    .at("/metadata/resourceVersion")
                                    .asString());
            assertEquals(
                    0,
                    new CommandRun()
                            .run(
                                    "backup",
                                    "create",
                                    site + "/backup",
                                    "--dir=" + cluster.folder()));
            patiently.until(() -> lastRevision() >= revision);
        }
    }

    private static long lastRevision() throws IOException {
        return ArchiveSource.stretches(new ArchiveUrl.Directory(offSite)).getLast().lastRevision();
    }

    @AfterAll
    static void close() throws IOException {
        production.close();
    }

    @AfterEach
    void nothingIsLeft() throws IOException {
        assertEquals(List.of(work), tree(work));
    }

    private static List<Path> tree(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            return files.sorted().toList();
        }
    }

    private String run(int exitCode, Path recoveryKey, String... arguments) {
        var command = new CommandRun();
        var fixed =
                Stream.of("backup", "verify", "--recovery-key=" + recoveryKey, "--work=" + work);
        assertEquals(
                exitCode,
                command.run(Stream.concat(fixed, Stream.of(arguments)).toArray(String[]::new)),
                command.err::toString);
        return command.out.toString();
    }

    private JsonNode report(int exitCode, Object source) {
        return JsonMapper.shared().readTree(run(exitCode, key, source.toString(), "-o=json"));
    }

    private static void assertHas(String part, Object text) {
        assertTrue(text.toString().contains(part), text::toString);
    }

    private void copyFiles(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        for (Path file : tree(from)) {
            if (Files.isRegularFile(file)) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    /** The backup, as a server would seal it that lacks one file of its pki-dir. */
    private Path sealedWithout(String file, String... settings) throws IOException {
        Path pki = copy.resolve("pki");
        copyFiles(cluster.admin().ca().getParent(), pki);
        Files.delete(pki.resolve(file));
        Path backup = Files.copy(site.resolve("backup"), copy.resolve("backup"));
        String[] overrides =
                Stream.concat(Stream.of("--pki-dir=" + pki), Stream.of(settings))
                        .toArray(String[]::new);
        var _ = RestorePoint.seal(cluster.configuration("server-1", overrides), backup);
        return backup;
    }

    @Test
    void ownOffSiteArchiveRestoresAndIsNotChanged() throws IOException {
        List<Path> before = tree(offSite);

        JsonNode report = report(0, "--dir=" + cluster.folder());

        assertEquals(offSite.toString(), report.path("source").asString());
        assertTrue(report.at("/newest/revision").asLong() >= revision, report::toString);
        assertEquals(report.requiredAt("/stretches/0/lastTime"), report.at("/newest/time"));
        assertEquals(1, report.at("/newest/secrets").asLong());
        assertEquals(1, report.at("/newest/decrypted").asLong());
        assertEquals(0, report.required("gaps").size());
        assertEquals(before, tree(offSite));
    }

    @Test
    void fileWithoutACaKeyRestoresWithAWarningAndCallsNothing() throws IOException {
        String url = "https://127.0.0.1:" + production.socket().getLocalPort();
        Path webhook =
                Files.writeString(
                        copy.resolve("webhook"),
                        "{clusters: [{cluster: {server: '" + url + "'}}]}");
        Path backup =
                sealedWithout(
                        "ca.key",
                        "--authentication-token-webhook-config-file=" + webhook,
                        "--archive-url=s3://backups?endpoint=" + url);

        assertHas("a restore also needs ca.key", run(0, key, backup.toString()));
        assertNull(production.accept());
    }

    @Test
    void keyThatIsOnlyOnThisMachineDoesNotCount() throws IOException {
        assertHas(
                "needs the encryption key",
                report(1, sealedWithout(EncryptionKey.FILE_NAME)).path("problem"));
    }

    @Test
    void settingThatWouldStopTheServerFails() throws IOException {
        Path policy = Files.writeString(copy.resolve("policy"), "kind: Nonsense");

        assertHas(
                "audit-policy-file",
                report(1, sealedWithout("admin.key", "--audit-policy-file=" + policy))
                        .path("problem"));
    }

    @Test
    void anotherRecoveryKeyFailsAndTheRightOneIsNamed() throws IOException {
        Path other = Files.writeString(copy.resolve("key"), RecoveryKey.generate().text());

        assertHas(
                "it needs the recovery key " + RecoveryKey.read(key).id(),
                run(1, other, offSite.toString()));
    }

    @Test
    void damagedArchiveFails() throws IOException {
        copyFiles(offSite, copy);
        for (Path file : tree(copy)) {
            if (file.getFileName().toString().contains("full")) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[bytes.length / 2] ^= 1;
                Files.write(file, bytes);
            }
        }

        JsonNode report = report(1, copy);

        assertFalse(report.required("restorable").asBoolean());
        assertHas("is cut or altered", report.path("problem"));
    }
}
