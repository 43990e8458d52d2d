package io.trireme.protection.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.store.Backup;
import io.trireme.store.Bytes;
import io.trireme.store.Store;
import io.trireme.store.Transaction;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

final class ScheduledBackupsTest {
    private static final Duration RETRY = Duration.ofMinutes(5);

    @TempDir private Path root;
    private final InMemoryStore store = new InMemoryStore();
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private long freeBytes = 10L << 30;

    private ServerConfig config(String... overrides) throws IOException {
        Files.createDirectories(root.resolve("store"));
        Files.writeString(RecoveryKey.file(root), "A".repeat(43) + "=\n");
        Path file =
                Files.writeString(
                        root.resolve("server.yaml"),
                        """
                        name: s
                        cluster-id: memory
                        data-dir: %1$s/store
                        pki-dir: %1$s
                        members: {s: "192.0.2.7:2380"}
                        api-bind: 0.0.0.0:6443
                        backup-retention: 2
                        """
                                .formatted(root));
        return ServerConfig.load(file, List.of(overrides));
    }

    private ScheduledBackups backups(Store source, String... overrides) throws IOException {
        var config = config(overrides);
        return new ScheduledBackups(
                config, new BackupTask(config, source, _ -> freeBytes), () -> now);
    }

    private List<String> files() throws IOException {
        try (var files = Files.list(root.resolve("backups"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.endsWith("-position"))
                    .sorted()
                    .toList();
        }
    }

    private static void assertMetric(ScheduledBackups backups, String name, long value) {
        String text =
                PrometheusText.of(new LabelledMetrics(), new MetricRegistry(), List.of(backups));
        assertTrue(text.contains("\ntrireme_backup_" + name + " " + value + "\n"), text);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void retentionDeletesOnlyThisServersOldBackups() throws IOException {
        Path directory = Files.createDirectory(root.resolve("backups"));
        for (String name :
                List.of(
                        "notes",
                        "trireme-s-other-20200101T000000Z.backup",
                        "trireme-s-cd69b495-20200101T000000Z.backup.123.part")) {
            Files.createFile(directory.resolve(name));
        }
        var backups = backups(store);

        for (int i = 0; i < 3; i++) {
            now = now.plus(backups.backUp());
        }

        assertEquals(
                List.of(
                        "notes",
                        "trireme-s-cd69b495-20300101T060000Z.backup",
                        "trireme-s-cd69b495-20300101T060000Z.backup.secrets",
                        "trireme-s-cd69b495-20300101T120000Z.backup",
                        "trireme-s-cd69b495-20300101T120000Z.backup.secrets",
                        "trireme-s-other-20200101T000000Z.backup"),
                files());
        assertMetric(backups, "secrets_sealed", 1);
    }

    @Test
    void newestBackupStaysWhenTheClockGoesBack() throws IOException {
        var backups = backups(store, "--backup-retention=1");
        now = now.minus(backups.backUp());

        backups.backUp();

        assertEquals("trireme-s-cd69b495-20291231T180000Z.backup", files().getFirst());
        assertEquals(2, files().size());
    }

    @Test
    void backupThatWouldFillTheStoresDiskFailsAndKeepsTheLastGoodOne() throws IOException {
        var backups = backups(store, "--backup-retention=1");
        Instant good = now;
        now = now.plus(backups.backUp());
        List<String> before = files();
        freeBytes = 1L << 30;

        assertEquals(RETRY, backups.backUp());

        assertEquals(before, files());
        assertMetric(backups, "failures_total", 1);
        assertMetric(backups, "last_success_timestamp_seconds", good.getEpochSecond());
    }

    @Test
    void damagedBackupIsNotKept() throws IOException {
        var damaging =
                new ForwardingStore(store) {
                    @Override
                    public Backup backup() {
                        return new Backup(3, new ByteArrayInputStream(new byte[3]));
                    }
                };

        assertEquals(RETRY, backups(damaging).backUp());

        assertEquals(List.of(), files());
    }

    @Test
    void storeIsBackedUpWithoutARecoveryKey() throws IOException {
        var backups = backups(store);
        Files.delete(RecoveryKey.file(root));

        backups.backUp();

        assertEquals(List.of("trireme-s-cd69b495-20300101T000000Z.backup"), files());
        assertMetric(backups, "secrets_sealed", 0);
    }

    @Test
    void missingRecoveryKeyNamesTheWholeCommandThatCreatesIt() throws IOException {
        var config = config();
        Files.delete(RecoveryKey.file(root));

        String message =
                assertThrows(
                                ConfigException.class,
                                () -> RestorePoint.seal(config, root.resolve("backup")))
                        .getMessage();

        assertTrue(message.contains("`trireme pki --dir DIR --server s=ADDRESS`"), message);
    }

    @Test
    void scheduleContinuesAfterARestart() throws IOException {
        assertEquals(Duration.ZERO, backups(store).resume());
        backups(store).backUp();
        now = now.plus(Duration.ofHours(2));

        assertEquals(Duration.ofHours(4), backups(store).resume());
    }

    @Test
    void restartDisplacesNoBackupWhateverTheClockSays() throws IOException {
        backups(store).backUp();

        now = now.plus(Duration.ofDays(1));
        assertEquals(RETRY, backups(store).resume());
        now = now.minus(Duration.ofDays(2));
        assertEquals(RETRY, backups(store).resume());
    }

    @Test
    void failedInstallationDeletesOnlyTheBackupThatItTook() throws IOException {
        backups(store, "--cluster-id=earlier").backUp();
        List<String> earlier = files();
        backups(store).backUp();
        var directory = new BackupDirectory(config());

        directory.deleteIfAllSince(now.plusSeconds(1));
        assertEquals(4, files().size());
        directory.deleteIfAllSince(now);
        assertEquals(earlier, files());
    }

    @Test
    void intervalOfZeroSwitchesBackupsOff() throws IOException {
        try (var backups =
                ScheduledBackups.start(config("--backup-interval=0"), store, () -> now)) {
            assertMetric(backups, "interval_seconds", 0);
        }
    }

    @Test
    void backupsOfAClusterWithASimilarIdStay() throws IOException {
        now = now.plus(backups(store, "--cluster-id=production-1").backUp());
        List<String> old = files();

        backups(store, "--cluster-id=production-2", "--backup-retention=1").backUp();

        assertEquals(4, files().size());
        assertTrue(files().containsAll(old));
    }

    @Test
    void lastSealedBackupStaysWhileNewOnesCannotBeSealed() throws IOException {
        var backups = backups(store, "--backup-retention=1");
        now = now.plus(backups.backUp());
        List<String> sealed = files();
        Files.delete(RecoveryKey.file(root));

        now = now.plus(backups.backUp());
        backups.backUp();

        assertEquals(3, files().size());
        assertEquals(sealed, files().subList(0, 2));
    }

    @Test
    void backupLeavesTheReserveOnItsOwnDiskToo() throws IOException {
        var config = config();
        var task =
                new BackupTask(
                        config,
                        store,
                        path -> path.equals(config.dataDir()) ? freeBytes : 1L << 30);

        assertEquals(RETRY, new ScheduledBackups(config, task, () -> now).backUp());

        assertEquals(List.of(), files());
    }

    @Test
    void backupsOfAHistoryThatWasRevertedAreNotRotatedAway() throws IOException {
        backUpAWriteThatIsThenLost();
        for (int i = 0; i < 5; i++) {
            store.commit(Transaction.put(Bytes.utf8("other"), Bytes.utf8("v")));
        }

        assertFirstBackupOutlivesTheRotation();
    }

    @Test
    void backupsOfAnOlderReleaseStayIfTheyAreAheadOfTheStore() throws IOException {
        backUpAWriteThatIsThenLost();
        Files.delete(new BackupDirectory(config()).position());

        assertFirstBackupOutlivesTheRotation();
    }

    private void backUpAWriteThatIsThenLost() throws IOException {
        var common = Transaction.put(Bytes.utf8("common"), Bytes.utf8("v"));
        store.commit(common);
        try (var before = new InMemoryStore()) {
            before.commit(common);
            before.commit(Transaction.put(Bytes.utf8("lost"), Bytes.utf8("v")));
            now = now.plus(backups(before).backUp());
        }
    }

    private void assertFirstBackupOutlivesTheRotation() throws IOException {
        var backups = backups(store, "--backup-retention=1");
        now = now.plus(backups.backUp());
        backups.backUp();
        assertEquals(
                List.of(
                        "trireme-s-cd69b495-20300101T120000Z.backup",
                        "trireme-s-cd69b495-20300101T120000Z.backup.secrets",
                        "trireme-s-cd69b495-abandoned-20300101T000000Z.backup",
                        "trireme-s-cd69b495-abandoned-20300101T000000Z.backup.secrets"),
                files());
        assertEquals(2, new BackupDirectory(config()).all().size());
    }
}
