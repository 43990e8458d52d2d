package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.Issued;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.cluster.LocalSettings;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A restore on a machine that has only a backup, its sealed secrets and the recovery key. */
@Timeout(120)
final class RecoveryKeyIT {
    private static final String NO_FILES = "this restore has no audit policy, audit webhook, OIDC";

    @TempDir private static Path old;
    @TempDir private Path machine;
    private final CommandRun command = new CommandRun();

    @BeforeAll
    static void backUp() throws IOException {
        LocalSettings.change(
                LocalCluster.forThisProcess(old, 1), Map.of("max-txn-ops", "64"), List.of());
        try (var _ = TestCluster.of(old, 1).start()) {
            var command = new CommandRun();
            assertEquals(
                    0,
                    command.run("backup", "create", old + "/backup", "--dir=" + old),
                    command.err::toString);
        }
    }

    private String[] restore(Path key, String... options) {
        return Stream.concat(
                        Stream.of("backup", "restore", old + "/backup", "--recovery-key=" + key),
                        Stream.of(options))
                .toArray(String[]::new);
    }

    private String server() throws IOException {
        return "--config="
                + Files.writeString(
                        machine.resolve("server.yaml"),
                        """
                        name: new
                        cluster-id: another
                        data-dir: %1$s/store
                        pki-dir: %1$s/pki
                        members: {new: "192.0.2.7:2380"}
                        api-bind: 0.0.0.0:6443
                        """
                                .formatted(machine));
    }

    @Test
    void serverGetsTheOldSecretsAndItsOwnCertificates() throws IOException {
        assertEquals(
                0,
                command.run(restore(old.resolve("pki/recovery.key"), server())),
                command.err::toString);

        Path pki = machine.resolve("pki");
        assertEquals(SharedSecrets.read(old.resolve("pki")), SharedSecrets.read(pki));
        assertTrue(
                Issued.read(pki.resolve("new-apiserver.crt"))
                        .names()
                        .containsAll(List.of("192.0.2.7", "10.0.0.1")));
        assertTrue(
                command.out.toString().contains("the old cluster had max-txn-ops: 64"),
                command.out::toString);
        assertFalse(command.out.toString().contains(NO_FILES), command.out::toString);
        assertFalse(
                Files.readString(old.resolve("backup.secrets"), StandardCharsets.ISO_8859_1)
                        .contains("PRIVATE KEY"));
    }

    @Test
    void localClusterGetsTheOldSecretsAndSettings() throws IOException {
        assertEquals(
                0,
                command.run(
                        restore(
                                old.resolve("pki/recovery.key"),
                                "--dir=" + machine,
                                "--servers=1",
                                "--nodes=0",
                                "--port=0")),
                command.err::toString);

        var config = ServerConfig.load(machine.resolve("server-1/server.yaml"), List.of());
        assertEquals(SharedSecrets.read(old.resolve("pki")), SharedSecrets.read(config.pkiDir()));
        assertEquals(64, config.etcd().orElseThrow().limits().operations());
        assertFalse(command.out.toString().contains(NO_FILES), command.out::toString);
    }

    @Test
    void restoreWithoutTheKeySaysWhichSettingsAreLost() {
        assertEquals(
                0,
                command.run("backup", "restore", old + "/backup", "--dir=" + machine, "--dry-run"),
                command.err::toString);

        String said = command.out.toString();
        assertTrue(
                said.contains(
                        "settings   the defaults, because the old cluster's need --recovery-key"),
                said);
        assertTrue(said.contains("warning    " + NO_FILES), said);
    }

    @Test
    void recoveredBackupRestoresWithTheRecoveryKey() throws IOException {
        String data = old + "/server-1/data";
        String file = machine + "/recovered";
        command.assertSaid(
                78, "leave out --config", "store", "recover", data, "--backup=" + file, server());

        assertEquals(
                0,
                command.run("store", "recover", data, "--backup=" + file),
                command.err::toString);

        assertTrue(
                command.out.toString().contains("trireme init --restore " + file),
                command.out::toString);
        assertEquals(
                0,
                command.run(
                        "backup",
                        "restore",
                        file,
                        "--recovery-key=" + old + "/pki/recovery.key",
                        server()),
                command.err::toString);
        assertEquals(
                SharedSecrets.read(old.resolve("pki")), SharedSecrets.read(machine.resolve("pki")));
    }

    @Test
    void wrongKeyOrDryRunCreatesNothing() throws IOException {
        Path other = Files.writeString(machine.resolve("key"), "\uFEFF" + "A".repeat(43) + "=\r\n");

        command.assertSaid(78, "sealed with another recovery key", restore(other, server()));
        command.assertSaid(
                78, "is not a recovery key", restore(old.resolve("pki/ca.key"), server()));
        assertEquals(
                0, command.run(restore(old.resolve("pki/recovery.key"), server(), "--dry-run")));

        assertFalse(Files.exists(machine.resolve("pki")));
        assertFalse(Files.exists(machine.resolve("store")));
    }
}
