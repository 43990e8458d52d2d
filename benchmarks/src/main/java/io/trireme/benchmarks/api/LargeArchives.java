package io.trireme.benchmarks.api;

import io.trireme.apiserver.metrics.SummingRegistry;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.store.StoreSettings;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.protection.archive.Archive;
import io.trireme.protection.archive.ArchiveSource;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.protection.encryption.Encryption;
import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.KeyRange;
import io.trireme.store.Operation;
import io.trireme.store.Store;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryStore;
import io.trireme.store.ratis.RatisStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Large archives, filled through a store in this process, and the time to read them. */
final class LargeArchives {
    private static final int BATCH = 100;
    private static final String FIELDS =
            "\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"managedFields\":[{\"manager\":\"kubectl\",\"op\":\"Apply\"}],";

    private LargeArchives() {}

    /** 10,000 objects of 1 KiB change 100 times each. The first query is the one that counts. */
    static double historySeconds(Path root) throws IOException {
        ServerConfig config = LocalCluster.forThisProcess(root, 1).configuration("server-1");
        Files.createDirectories(config.dataDir());
        try (var store = new InMemoryStore();
                var encryption = new Encryption(config, store);
                var backups = ScheduledBackups.start(config, store, InstantSource.system());
                var archive =
                        Archive.start(config, store, encryption, backups, InstantSource.system())) {
            for (int round = 0; round < 100; round++) {
                var _ = store.compact(archive.history().spans().getLast().last());
                write(store, 10_000, 1 << 10);
            }
            var _ = archive.history().spans();
            var versions = new ArrayList<ChangeHistory.Change>();
            long start = System.nanoTime();
            archive.history().changes(KeyRange.single(key(4_711)), Instant.EPOCH, versions::add);
            if (versions.size() != 100) {
                throw new IllegalStateException("found " + versions.size() + " versions of 100");
            }
            return (double) (System.nanoTime() - start) / 1e9;
        }
    }

    /** {@code backup restore} of one server from a sealed directory, on the command's own heap. */
    static double restoreSeconds(Path root, int mib) throws IOException, InterruptedException {
        return seconds(
                fill(root, mib),
                "backup",
                "restore",
                "--dir=" + root.resolve("new"),
                "--kubeconfig=" + root.resolve("kubeconfig"),
                "--servers=1",
                "--port=0");
    }

    /** {@code backup verify} of the same archive, on the command's own heap. */
    static double verifySeconds(Path root, int mib) throws IOException, InterruptedException {
        return seconds(fill(root, mib), "backup", "verify");
    }

    /** Returns the arguments with which a command reads the archive. */
    private static List<String> fill(Path root, int mib) throws IOException, InterruptedException {
        Path offSite = Files.createDirectory(root.resolve("off-site")).toAbsolutePath();
        ServerConfig config =
                LocalCluster.forThisProcess(root.resolve("old"), 1)
                        .configuration(
                                "server-1",
                                "--archive-url=" + offSite,
                                "--quota-backend-bytes=8GiB");
        try (var store = RatisStore.open(StoreSettings.of(config), new SummingRegistry());
                var encryption = new Encryption(config, store)) {
            while (!store.clusterVersion().isAtLeast(ClusterVersion.ARCHIVE)) {
                Thread.sleep(100);
            }
            writeSecrets(encryption);
            write(store, mib * 128, 8 << 10);
            try (var backups = ScheduledBackups.start(config, store, InstantSource.system());
                    var archive =
                            Archive.start(
                                    config, store, encryption, backups, InstantSource.system())) {
                awaitFirstUpload(archive);
                // New keys, so that the state stays as large as it is.
                write(store, 100_000, 1 << 10, mib * 128);
                var _ = archive.history().spans();
                long last = store.currentRevision().value();
                while (ArchiveSource.stretches(new ArchiveUrl.Directory(offSite))
                                .getLast()
                                .lastRevision()
                        < last) {
                    Thread.sleep(500);
                }
            }
        }
        return List.of(
                offSite.toString(),
                "--recovery-key=" + RecoveryKey.file(config.pkiDir()),
                "--work=" + root);
    }

    /** Adds 1,000 encrypted values of 1 KiB. */
    private static void writeSecrets(Encryption encryption) {
        encryption.start();
        for (int i = 0; i < 1_000; i++) {
            encryption
                    .store()
                    .commit(
                            Transaction.put(
                                    Bytes.utf8("/registry/core/secrets/default/secret-" + i),
                                    Bytes.utf8("s".repeat(1 << 10))));
        }
    }

    private static double seconds(List<String> archive, String... command)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        var result =
                TriremeScript.require()
                        .run(
                                Stream.concat(Stream.of(command), archive.stream())
                                        .toArray(String[]::new));
        System.err.println(result.requireSuccess().out());
        return (double) (System.nanoTime() - start) / 1e9;
    }

    private static void awaitFirstUpload(Archive archive) throws InterruptedException {
        while (archive.status().offSite().orElseThrow().newest().isEmpty()) {
            if (!archive.status().problem().isEmpty()) {
                throw new IllegalStateException(archive.status().problem());
            }
            Thread.sleep(100);
        }
    }

    private static void write(Store store, int count, int valueBytes) {
        write(store, count, valueBytes, 0);
    }

    /** A quarter of each value is random. */
    private static void write(Store store, int count, int valueBytes, int first) {
        var random = new Random();
        byte[] noise = new byte[16];
        for (int batch = 0; batch < count; batch += BATCH) {
            var puts = new ArrayList<Operation>();
            for (int i = batch; i < Math.min(count, batch + BATCH); i++) {
                var value = new StringBuilder(valueBytes + 128);
                while (value.length() < valueBytes) {
                    random.nextBytes(noise);
                    value.append(FIELDS).append(HexFormat.of().formatHex(noise));
                }
                puts.add(
                        new Operation.Put(
                                key(first + i), Bytes.utf8(value.substring(0, valueBytes))));
            }
            store.commit(new Transaction(List.of(), puts, List.of()));
        }
    }

    private static Bytes key(int number) {
        return Bytes.utf8("/registry/core/configmaps/default/object-" + number);
    }
}
