package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.eventually;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.machine.cluster.LocalSettings;
import io.trireme.protection.archive.ArchiveRoutes;
import io.trireme.protection.archive.ArchiveSource;
import io.trireme.protection.archive.Replay;
import io.trireme.protection.archive.RestoreTarget;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.core.AuthRows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One real server with its archive in another directory, through the commands. */
@Timeout(300)
final class ArchiveIT {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String SECRETS = "/api/v1/namespaces/default/secrets";
    private static final String MAP_KEYS = "/registry/core/configmaps/default/";

    @TempDir private Path root;

    @Test
    void restoresEqualWhatAClientRecorded() throws Exception {
        Path offSite = Files.createDirectory(root.resolve("off-site"));
        Path old = root.resolve("old");
        var cluster = TestCluster.of(old, 1).withProcessFiles();
        LocalSettings.change(
                cluster.files(),
                Map.of(
                        "archive-url",
                        offSite.toString(),
                        "archive-upload-interval",
                        "250ms",
                        "archive-rehearsal-interval",
                        "2s"),
                List.of());
        Path key = RecoveryKey.file(old.resolve("pki"));
        var random = new Random(55);
        var recorded = new TreeMap<Long, Map<String, String>>();
        try (var server = start(cluster)) {
            patiently()
                    .until(() -> {
                        var status = new CommandRun();
                        var _ = status.run("status", "--dir=" + old);
                        return status.out
                                .toString()
                                .matches("(?s).*newest off-site change: \\d+ s ago.*");
                    });
            server.require("POST", SECRETS, "{'metadata':{'name':'s'},'data':{'a':'b2xk'}}");
            for (int i = 0; i < 200; i++) {
                String name = "m" + random.nextInt(15);
                if (random.nextInt(4) == 0) {
                    int status = server.send("DELETE", MAPS + "/" + name, "").status();
                    assertTrue(status == 200 || status == 404, () -> status + " for " + name);
                } else {
                    String map = "{'metadata':{'name':'%s'},'data':{'a':'%d'}}".formatted(name, i);
                    boolean exists = server.exists(MAPS + "/" + name);
                    server.require(exists ? "PUT" : "POST", exists ? MAPS + "/" + name : MAPS, map);
                }
                JsonNode list = server.get(MAPS);
                recorded.put(list.at("/metadata/resourceVersion").asLong(), versions(list));
            }
            server.require("DELETE", SECRETS + "/s", "");
            assertTrue(
                    run("secrets", "rotate", "--new-key", "--dir=" + old)
                            .contains("keep the old values until they expire"));
            patiently()
                    .until(() ->
                            ArchiveSource.stretches(new ArchiveUrl.Directory(offSite))
                                            .getLast()
                                            .lastRevision()
                                    >= recorded.lastKey());
            Instant written = Instant.now();
            patiently()
                    .untilAsserted(() -> {
                        JsonNode status = server.get(ArchiveRoutes.STATUS);
                        for (String field : List.of("/rehearsed", "/offSite/rehearsed")) {
                            assertTrue(
                                    Instant.parse(
                                                    status.at(field)
                                                            .asString(Instant.EPOCH.toString()))
                                            .isAfter(written),
                                    status::toString);
                        }
                    });
            assertTrue(run("backup", "status", "--dir=" + old).contains("off site, by server-1"));
        }

        var revisions = new ArrayList<>(recorded.keySet());
        Collections.shuffle(revisions, random);
        for (int i = 0; i < 50; i++) {
            Path from =
                    i % 2 == 0 ? offSite : cluster.configuration("server-1").backups().directory();
            assertEquals(
                    recorded.get(revisions.get(i)), restoredVersions(from, key, revisions.get(i)));
        }

        Path fresh = root.resolve("new");
        Function<String, String[]> restore =
                point ->
                        new String[] {
                            "backup",
                            "restore",
                            offSite.toString(),
                            "--recovery-key=" + key,
                            point,
                            "--dir=" + fresh,
                            "--servers=1",
                            "--nodes=0",
                            "--port=0"
                        };
        new CommandRun()
                .assertSaid(78, "The nearest point that can is", restore.apply("--to-time=1h ago"));
        assertFalse(Files.exists(fresh));
        run(restore.apply("--to-revision=" + revisions.getFirst()));
        var ancestor = ArchiveSource.stretches(new ArchiveUrl.Directory(offSite));
        try (var server = start(TestCluster.of(fresh, 1).withProcessFiles())) {
            assertEquals(recorded.get(revisions.getFirst()), versions(server.get(MAPS)));
            assertEquals("b2xk", server.get(SECRETS + "/s").at("/data/a").asString());
            run("backup", "purge", "--yes", "--dir=" + fresh);
        }
        var both = ArchiveSource.stretches(new ArchiveUrl.Directory(offSite));
        assertEquals(ancestor.size() + 1, both.size());
        assertTrue(both.containsAll(ancestor), both::toString);
    }

    /** Each ConfigMap's resourceVersion and data. */
    private static Map<String, String> versions(JsonNode list) {
        return list.path("items")
                .valueStream()
                .collect(
                        Collectors.toMap(
                                map -> map.at("/metadata/name").asString(),
                                map ->
                                        map.at("/metadata/resourceVersion").asString()
                                                + map.path("data")));
    }

    private Map<String, String> restoredVersions(Path from, Path key, long revision)
            throws IOException {
        var versions = new TreeMap<String, String>();
        try (var source = ArchiveSource.open(new ArchiveUrl.Directory(from), _ -> {})) {
            var replay =
                    new Replay(
                            source,
                            RecoveryKeys.read(List.of(key)),
                            Files.createTempDirectory(root, "work"),
                            _ -> {});
            BackupReader.read(
                    replay.to(new RestoreTarget.AtRevision(revision)),
                    new BackupReader.Content() {
                        @Override
                        public void lease(LeaseId id, long ttlSeconds) {}

                        @Override
                        public void auth(AuthRows.SavedRow saved) {}

                        @Override
                        public void key(KeyValue entry) {
                            String name = entry.key().toUtf8();
                            if (name.startsWith(MAP_KEYS)) {
                                versions.put(
                                        name.substring(MAP_KEYS.length()),
                                        entry.modified().toString()
                                                + JsonMapper.shared()
                                                        .readTree(entry.value().array())
                                                        .path("data"));
                            }
                        }
                    });
        }
        return versions;
    }

    private static String run(String... arguments) {
        var command = new CommandRun();
        assertEquals(0, command.run(arguments), () -> command.out + "\n" + command.err);
        return command.out + "\n" + command.err;
    }

    /** Waits for the namespace's own ConfigMap too, which every recorded list has. */
    private static TestCluster start(TestCluster cluster) throws IOException {
        cluster.start();
        eventually().until(() -> cluster.exists(MAPS + "/kube-root-ca.crt"));
        return cluster;
    }
}
