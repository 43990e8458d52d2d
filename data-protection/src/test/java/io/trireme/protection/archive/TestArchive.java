package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.protection.backup.BackupDirectory;
import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.protection.encryption.Encryption;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Operation;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/** A server's archive on an in-memory store, with a clock and a disk that the test controls. */
final class TestArchive implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    final Store store;
    final ServerConfig config;
    final Encryption encryption;
    final ScheduledBackups backups;
    volatile Duration ahead = Duration.ZERO;
    volatile long freeBytes = 1L << 40;
    final InstantSource clock = () -> Instant.now().plus(ahead);
    Storage.Opener offSite = Storage::open;
    Archive archive;

    interface Check {
        boolean holds() throws IOException, InterruptedException;
    }

    TestArchive(Path directory, String... settings) throws IOException {
        this(directory, new InMemoryStore(), settings);
    }

    TestArchive(Path directory, Store store, String... settings) throws IOException {
        this.store = store;
        Path file =
                Files.writeString(
                        Files.createDirectories(directory).resolve("server.yaml"),
                        """
                        name: memory
                        cluster-id: memory
                        data-dir: %1$s/data
                        pki-dir: %1$s/pki
                        members: {memory: "127.0.0.1:2380"}
                        api-bind: 127.0.0.1:6443
                        """
                                .formatted(directory));
        config = ServerConfig.load(file, List.of(settings));
        Files.writeString(
                Files.createDirectories(config.pkiDir()).resolve(RecoveryKey.FILE_NAME),
                "A".repeat(43) + "=\n");
        encryption = new Encryption(config, store);
        Files.createDirectories(config.dataDir());
        backups = ScheduledBackups.start(config, store, clock);
    }

    /** Starts the archive, and waits until it has caught up. */
    TestArchive start() throws IOException {
        archive =
                new Archive(config, store, encryption, backups, clock, _ -> freeBytes, offSite)
                        .start();
        var _ = archive.history().spans();
        return this;
    }

    Path directory() {
        return new BackupDirectory(config).archive();
    }

    Path recoveryKey() {
        return RecoveryKey.file(config.pkiDir());
    }

    RecoveryKey key() throws IOException {
        return RecoveryKey.read(recoveryKey());
    }

    String warnings() {
        return String.join("\n", archive.status().warnings(config.name(), clock.instant()));
    }

    Revision put(String key, String value) {
        return store.commit(Transaction.put(Bytes.utf8(key), Bytes.utf8(value))).revision();
    }

    Revision delete(String key) {
        return store.commit(
                        new Transaction(
                                List.of(),
                                List.of(new Operation.Delete(KeyRange.single(Bytes.utf8(key)))),
                                List.of()))
                .revision();
    }

    /** The values that a key has had, with a dash for a deletion. */
    List<String> values(String key) throws IOException {
        var values = new ArrayList<String>();
        archive.history()
                .changes(
                        KeyRange.single(Bytes.utf8(key)),
                        Instant.EPOCH,
                        change ->
                                values.add(
                                        change.entry()
                                                .map(entry -> entry.value().toUtf8())
                                                .orElse("-")));
        return values;
    }

    List<KeyValue> stored(KeyRange keys, Revision revision) {
        return ((RangeOutcome.Found) store.range(RangeRequest.of(keys).at(revision))).entries();
    }

    boolean isStored(String key, String pattern) {
        return stored(KeyRange.single(Bytes.utf8(key)), Revision.ZERO).stream()
                .anyMatch(entry -> entry.value().toUtf8().matches(".*(" + pattern + ").*"));
    }

    static List<Path> files(Path directory, String prefix) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    static void await(Check check) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (!holdsYet(check)) {
            assertTrue(System.nanoTime() - start < LIMIT.toNanos(), "the condition never held");
            Thread.sleep(20);
        }
    }

    /** After a slow full backup, the follower rests for longer than a reader waits for it. */
    private static boolean holdsYet(Check check) throws IOException, InterruptedException {
        try {
            return check.holds();
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).startsWith("the archive has not caught up")) {
                return false;
            }
            throw e;
        }
    }

    void stop() {
        archive.close();
    }

    @Override
    public void close() {
        stop();
        backups.close();
        encryption.close();
    }
}
