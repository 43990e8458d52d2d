package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.store.StoreSettings;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.Bytes;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryStore;
import io.trireme.store.ratis.RatisStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** {@code backup create} and {@code backup restore}, with members in this process. */
@Timeout(120)
final class StoreBackupIT {
    private static final int EXIT_CONFIG = 78;
    private static final int EXIT_DAMAGED = 70;
    private static final Bytes KEY = Bytes.utf8("/a");

    @TempDir private Path folder;
    private final CommandRun command = new CommandRun();

    @Test
    void aBackupOfAClusterTargetIsRestoredIntoANewOne() throws IOException {
        Path old = folder.resolve("old");
        Path file = folder.resolve("backup");
        var cluster = LocalCluster.forThisProcess(old, 1);
        try (var store = openMember(old)) {
            store.commit(Transaction.put(KEY, Bytes.utf8("1")));
            store.commit(Transaction.put(KEY, Bytes.utf8("2")));
        }
        try (var _ = TestCluster.of(cluster.folder(), 1).start()) {
            assertEquals(
                    0,
                    command.run("backup", "create", file.toString(), "--dir=" + old),
                    command.err::toString);
        }
        long revision = RestorePoint.read(file, RecoveryKeys.NONE).summary().revision().value();
        assertTrue(
                command.out.toString().contains("  revision   " + revision + "\n"),
                command.out::toString);
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(
                List.of("backup", "backup.secrets", "old", "old.encryption.key"), names(folder));
        command.assertSaid(
                EXIT_CONFIG,
                file + " already exists",
                "backup",
                "create",
                file.toString(),
                "--dir=" + old);

        Path fresh = folder.resolve("fresh");
        assertEquals(0, command.run(restore(file, fresh)), command.err::toString);
        assertTrue(command.out.toString().contains("./trireme up --dir "), command.out::toString);
        try (var store = openMember(fresh)) {
            var found = (RangeOutcome.Found) store.range(RangeRequest.of(KEY));
            assertEquals(Bytes.utf8("2"), found.entries().getFirst().value());
            assertEquals(3, found.entries().getFirst().modified().value());
            assertEquals(1_000_000_000L + revision, found.revision().value());
        }
    }

    @Test
    void aDryRunOfABackupSaysWhatWouldBeSavedAndMakesNothing() throws IOException {
        Path cluster = folder.resolve("cluster");
        LocalCluster.forThisProcess(cluster, 1);
        String[] dryRun = {
            "backup", "create", folder.resolve("backup").toString(), "--dir=" + cluster, "--dry-run"
        };
        command.assertSaid(1, "no server could handle the request", dryRun);
        try (var _ = TestCluster.of(cluster, 1).start()) {
            assertEquals(0, command.run(dryRun), command.err::toString);
            dryRun[3] = "--config=" + cluster.resolve("server-1/server.yaml");
            assertEquals(0, command.run(dryRun), command.err::toString);
        }
        String said = command.out.toString();
        assertTrue(said.contains("to a new file, " + folder.resolve("backup") + ":\n"), said);
        assertTrue(said.matches("(?s).*  revision   [1-9]\\d+, or .*"), said);
        assertTrue(said.endsWith("Nothing was created (--dry-run).\n"), said);
        assertFalse(said.contains("no leader"), said);
        assertEquals(List.of("cluster"), names(folder));
    }

    /** As on three real machines, here with a configuration of one. */
    @Test
    void theDataFolderOfOneServerIsMadeByItsConfiguration() throws IOException {
        Path cluster = folder.resolve("cluster");
        LocalCluster.forThisProcess(cluster, 1);
        Path configuration = cluster.resolve("server-1/server.yaml");
        Path data = cluster.resolve("server-1/data");
        Path file = backup();
        String[] restore = {
            "backup", "restore", file.toString(), "--config=" + configuration, "--bump-revision=10"
        };
        assertEquals(0, command.run(restore), command.err::toString);
        try (var store = openMember(cluster)) {
            assertEquals(12, store.currentRevision().value());
        }
        command.assertSaid(EXIT_CONFIG, data + " is not empty", restore);
        command.assertSaid(
                EXIT_CONFIG,
                "--config cannot be combined with --dir",
                "backup",
                "restore",
                file.toString(),
                "--config=" + configuration,
                "--dir=" + cluster);
        String text = Files.readString(configuration);
        Files.writeString(configuration, text.replaceAll("cluster-id: .*", "cluster-id: memory"));
        PrivateFolder.delete(data);
        command.assertSaid(EXIT_CONFIG, "is the old cluster's", restore);
        assertFalse(Files.exists(data));
    }

    @Test
    void aDryRunSaysWhatWouldBeMadeAndMakesNothing() throws IOException {
        Path fresh = folder.resolve("fresh");
        Path file = backup();
        assertEquals(
                0,
                command.run(
                        "backup",
                        "restore",
                        file.toString(),
                        "--dir=" + fresh,
                        "--bump-revision=10",
                        "--dry-run"),
                command.err::toString);
        assertTrue(command.out.toString().contains("  cluster    memory\n"), command.out::toString);
        assertTrue(
                command.out.toString().contains("  revision   12 initially;"),
                command.out::toString);
        assertTrue(command.out.toString().contains("Nothing was created"), command.out::toString);
        assertEquals(List.of("backup"), names(folder));
    }

    @Test
    void aDamagedFileIsRefusedBeforeAnythingIsMade() throws IOException {
        Path fresh = folder.resolve("fresh");
        Path file = backup();
        byte[] content = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(content, content.length - 1));
        command.assertSaid(EXIT_DAMAGED, file + " is truncated or damaged", restore(file, fresh));
        content[100] = (byte) (content[100] ^ 1);
        Files.write(file, content);
        command.assertSaid(EXIT_DAMAGED, file + " is damaged", restore(file, fresh));
        Files.writeString(file, "something else");
        command.assertSaid(EXIT_DAMAGED, file + " is not a backup", restore(file, fresh));
        Files.delete(file);
        command.assertSaid(EXIT_CONFIG, "there is no file " + file, restore(file, fresh));
        assertEquals(List.of(), names(folder));
    }

    @Test
    void aFolderWithSomethingInItIsLeftAlone() throws IOException {
        Path used = Files.createDirectory(folder.resolve("used"));
        Files.writeString(used.resolve("mine"), "");
        command.assertSaid(EXIT_CONFIG, used + " is not empty", restore(backup(), used));
        assertEquals(List.of("mine"), names(used));
    }

    /** As in /var/lib for a server's user; tests may run as root, who may write there too. */
    @Test
    void aFolderThatCannotBeMadeIsFoundByADryRun() throws IOException {
        Path file = backup();
        command.assertSaid(
                EXIT_CONFIG,
                "no write permission in " + file,
                "backup",
                "restore",
                file.toString(),
                "--dir=" + file.resolve("cluster"),
                "--dry-run");
    }

    @Test
    void aRestoreThatDidNotEndIsNotStarted() throws IOException {
        Path half = Files.createDirectory(folder.resolve("half"));
        Files.writeString(half.resolve("restoring"), "");
        var refused =
                assertThrows(RejectedException.class, () -> LocalCluster.forThisProcess(half, 1));
        assertTrue(refused.getMessage().contains("did not finish"), refused.getMessage());
    }

    private static String[] restore(Path file, Path target) {
        return new String[] {
            "backup",
            "restore",
            file.toString(),
            "--dir=" + target,
            "--servers=1",
            "--nodes=0",
            "--port=0"
        };
    }

    /** Of one key at revision 2. */
    private Path backup() throws IOException {
        Path file = folder.resolve("backup");
        try (var store = new InMemoryStore()) {
            store.commit(Transaction.put(KEY, Bytes.utf8("1")));
            try (var backup = store.backup()) {
                Files.copy(backup.content(), file);
            }
        }
        return file;
    }

    private static ServerConfig config(Path cluster) {
        return ServerConfig.load(cluster.resolve("server-1/server.yaml"), List.of());
    }

    private static RatisStore openMember(Path cluster) {
        return RatisStore.open(StoreSettings.of(config(cluster)), new MetricRegistry());
    }

    private static List<String> names(Path root) throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
