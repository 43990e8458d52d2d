package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.machine.cluster.LocalSettings;
import io.trireme.protection.archive.ArchiveRoutes;
import io.trireme.protection.encryption.SecretsRoutes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The life of a cluster's keys on one real server, with a directory as its off-site archive. */
@Timeout(400)
final class KeyRotationIT {
    private static final String SECRETS = "/api/v1/namespaces/default/secrets";
    private static final String PROVIDERS =
            """
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources: [secrets]
              providers:
              - aesgcm: {keys: [{name: one, secret: "%s"}]}
            """
                    .formatted(EncryptionKey.generate().base64());

    @TempDir private Path root;

    @Test
    void everyMomentRestoresAndNoneSilentlyBringsBackTheOldKey() throws Exception {
        Path offSite = Files.createDirectory(root.resolve("off-site"));
        Path providers = Files.writeString(root.resolve("providers.yaml"), PROVIDERS);
        var cluster = TestCluster.of(root.resolve("old"), 1);
        LocalSettings.change(
                cluster.files(),
                Map.of(
                        "archive-upload-interval",
                        "250ms",
                        "archive-url",
                        offSite.toString(),
                        "encryption-provider-config",
                        providers.toString()),
                List.of());
        Path newKey = root.resolve("old/pki/recovery.key");
        Path oldKey = Files.copy(newKey, root.resolve("old.key"));
        String early;
        try (var server = cluster.withProcessFiles().start()) {
            patiently()
                    .until(() -> server.get(ArchiveRoutes.STATUS).at("/offSite/newest").isString());
            server.require("POST", "/api/v1/nodes", "{'metadata':{'name':'production'}}");
            early =
                    "--to-revision="
                            + server.require(
                                            "POST",
                                            SECRETS,
                                            "{'metadata':{'name':'s'},'data':{'a':'b2xk'}}")
                                    .at("/metadata/resourceVersion")
                                    .asString();
            run("old", "secrets", "rotate-recovery-key", "--dry-run");
            assertEquals(RecoveryKey.read(oldKey), RecoveryKey.read(newKey));

            String said = run("old", "secrets", "rotate-recovery-key", "--yes");

            assertNotEquals(RecoveryKey.read(oldKey), RecoveryKey.read(newKey));
            assertTrue(
                    said.contains(RecoveryKey.read(oldKey).id())
                            && said.contains(RecoveryKey.read(newKey).id()),
                    said);
            restore("newest", newKey, "--dry-run");
            newKeyWaitsForTheArchive(server, offSite);
        }
        Files.delete(providers);

        restore("both", oldKey, "--recovery-key=" + newKey, early);
        assertEquals(
                RecoveryKey.read(newKey), RecoveryKey.read(root.resolve("both/pki/recovery.key")));

        restore("drill", oldKey, early, "--drill");
        var drill = TestCluster.of(root.resolve("drill"), 1);
        assertEquals(
                Optional.empty(), drill.configuration("server-1").backups().archive().offSite());
        try (var server = drill.withProcessFiles().start()) {
            assertEquals("b2xk", server.get(SECRETS + "/s").at("/data/a").asString());
            assertEquals(0, server.get("/api/v1/nodes").required("items").size());
            patiently().until(() -> warnsOfTheKey(server));
            String json = run("drill", "secrets", "rotate-recovery-key", "--yes", "-o", "json");
            // The mapper rejects text after the document.
            assertTrue(JsonMapper.shared().readTree(json).has("operation"));
            patiently().until(() -> !warnsOfTheKey(server));
        }
    }

    private void newKeyWaitsForTheArchive(TestCluster server, Path offSite) throws Exception {
        long generation = generation(server);
        Path away = Files.move(offSite, root.resolve("away"));

        new CommandRun()
                .assertSaid(
                        1,
                        "--allow-unarchived",
                        "secrets",
                        "rotate",
                        "--new-key",
                        "--dir=" + root.resolve("old"));
        assertEquals(generation, generation(server));

        run("old", "secrets", "rotate", "--new-key", "--allow-unarchived");
        assertEquals(generation + 1, generation(server));
        Files.move(away, offSite);
    }

    private static long generation(TestCluster server) throws Exception {
        return server.get(SecretsRoutes.STATUS).required("generation").asLong();
    }

    private static boolean warnsOfTheKey(TestCluster server) throws Exception {
        return server.get("/trireme/v1/cluster")
                .path("warnings")
                .toString()
                .contains("brought back the recovery key");
    }

    private void restore(String cluster, Path key, String... options) {
        run(
                cluster,
                Stream.concat(
                                Stream.of(
                                        "backup",
                                        "restore",
                                        root + "/off-site",
                                        "--recovery-key=" + key,
                                        "--servers=1",
                                        "--nodes=0",
                                        "--port=0"),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private String run(String cluster, String... arguments) {
        var command = new CommandRun();
        int exitCode =
                command.run(
                        Stream.concat(
                                        Stream.of(arguments),
                                        Stream.of("--dir=" + root.resolve(cluster)))
                                .toArray(String[]::new));
        assertEquals(0, exitCode, () -> command.out + "\n" + command.err);
        return command.out.toString();
    }
}
