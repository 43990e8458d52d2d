package io.trireme.machine.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

final class LocalSettingsTest {
    @TempDir private Path directory;

    @Test
    void settingsAndAddedLinesSurviveTheNextUp() throws IOException {
        var cluster = LocalCluster.forThisProcess(directory, 3);
        LocalSettings.change(
                cluster,
                Map.of(
                        "quota-backend-bytes",
                        "16MiB",
                        "controllers",
                        "['*', -ttl-controller]",
                        "scheduler-config",
                        "/a b/#1: x.yaml"),
                List.of("load-balancer-pool"));
        Path first = cluster.configurationFile("server-1");
        String edited = Files.readString(first) + "# mine\nmax-txn-ops: 64\n";
        Files.writeString(first, edited.replace("name: server-1", "name: other"));
        Files.delete(cluster.configurationFile("server-3"));

        var again = LocalCluster.forThisProcess(directory, 3);

        assertEquals(edited, Files.readString(first));
        assertEquals(List.of("name in " + first), again.resetKeys());
        assertFalse(edited.contains("load-balancer-pool"));
        assertEquals("server-3", again.configuration("server-3").name());
        assertEquals(16L << 20, again.configuration("server-3").space().quotaBytes());
        assertEquals(
                Set.of("ttl-controller"), again.configuration("server-2").controllers().disabled());
        assertEquals(
                Optional.of(Path.of("/a b/#1: x.yaml")),
                again.configuration("server-2").scheduler().file());
    }

    @Test
    void wrongSettingChangesNothing() throws IOException {
        var cluster = LocalCluster.forThisProcess(directory, 1);
        String before = Files.readString(cluster.configurationFile("server-1"));

        for (var wrong :
                List.of(
                        Map.of("quota", "1"),
                        Map.of("data-dir", "/x"),
                        Map.of("max-txn-ops", "1\njoin: true"))) {
            var e =
                    assertThrows(
                            ConfigException.class,
                            () -> LocalSettings.change(cluster, wrong, List.of()));
            assertTrue(e.getMessage().contains(wrong.keySet().iterator().next()), e.getMessage());
        }

        assertEquals(before, Files.readString(cluster.configurationFile("server-1")));
    }

    @Test
    void unsettingAnAbsentKeyFailsOnlyIfItIsUnknown() throws IOException {
        var cluster = LocalCluster.forThisProcess(directory, 1);

        assertFalse(LocalSettings.change(cluster, Map.of(), List.of("max-txn-ops", "controllers")));
        var e =
                assertThrows(
                        ConfigException.class,
                        () -> LocalSettings.change(cluster, Map.of(), List.of("max-txn-op")));
        assertTrue(e.getMessage().contains("unknown key max-txn-op;"), e.getMessage());
    }

    @Test
    void directoryNameIsNotReadAsYaml() throws IOException {
        Path odd = directory.resolve("try #2: a");

        var config = LocalCluster.forThisProcess(odd, 1).configuration("server-1");

        assertEquals(odd.resolve("server-1/data"), config.dataDir());
        assertEquals(odd.resolve("pki"), config.pkiDir());
    }
}
