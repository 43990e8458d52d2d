package io.trireme.config.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

final class SharedSecretsTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir private static Path first;
    @TempDir private Path second;

    @BeforeAll
    static void createCluster() throws IOException {
        ClusterPki.openOrCreate(first, NOW).issueServer("a", List.of("192.0.2.1"));
    }

    @Test
    void secondMachineIssuesItsOwnCertificates() throws IOException {
        SharedSecrets.read(first).write(second);

        ClusterPki.issueMachine(second, "b", List.of("192.0.2.2"), NOW);

        assertEquals(Set.copyOf(SharedSecrets.NAMES), SharedSecrets.read(second).files().keySet());
        CertificateCheck.require(
                first.resolve("raft-ca.crt"),
                second.resolve("b-raft.crt"),
                second.resolve("b-raft.key"),
                NOW);
        assertEquals(
                PosixFilePermissions.fromString("rw-------"),
                Files.getPosixFilePermissions(RecoveryKey.file(second)));
    }

    @Test
    void anotherClustersFilesAreNotReplaced() throws IOException {
        Files.writeString(second.resolve("sa.key"), "another");

        var e = assertThrows(ConfigException.class, () -> SharedSecrets.read(first).write(second));

        assertTrue(e.getMessage().contains("sa.key belongs to another cluster"), e.getMessage());
        assertFalse(Files.exists(second.resolve("ca.crt")));
    }

    @Test
    void issuingForAMachineNeverCreatesACa() {
        assertThrows(
                ConfigException.class, () -> ClusterPki.issueMachine(second, "b", List.of(), NOW));

        assertFalse(Files.exists(second.resolve("ca.crt")));
    }

    @Test
    void unknownFileNameIsRejected() {
        var files = new TreeMap<>(Map.of("notes.txt", "text"));

        assertThrows(ConfigException.class, () -> new SharedSecrets(files));
    }
}
