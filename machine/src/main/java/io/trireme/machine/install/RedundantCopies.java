package io.trireme.machine.install;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.operations.backups.BackupInventory;
import io.trireme.operations.backups.BackupRoutes;
import io.trireme.operations.join.JoinClient;
import io.trireme.protection.backup.BackupDirectory;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The backups and keys outside pki-dir that a server can delete, because its cluster lives on. */
record RedundantCopies(MachineFiles files, ServerConfig server) {
    /** Returns the inventories of those ready servers that belong to this server's cluster. */
    List<BackupInventory> inventories(List<URI> others) throws IOException, InterruptedException {
        var found = new ArrayList<BackupInventory>();
        for (URI other : others) {
            try (var client = JoinClient.asAdmin(List.of(other), server.pkiDir())) {
                found.add(client.transport().get(BackupRoutes.BACKUPS, BackupInventory.class));
            } catch (IOException e) {
                throw new IOException(
                        "cannot list the backups of %s, so nothing was changed: %s"
                                .formatted(other, e.getMessage()),
                        e);
            }
        }
        return found.stream().filter(one -> one.clusterId().equals(server.clusterId())).toList();
    }

    /**
     * Whether this server's scheduled backups may go. A directory that the operator chose may be
     * the only one off the servers.
     */
    boolean areBackupsRedundant(List<BackupInventory.BackupFile> elsewhere) {
        var directory = new BackupDirectory(server);
        return server.backups().directory().equals(files.backups())
                && elsewhere.stream()
                        .anyMatch(backup ->
                                backup.secrets()
                                        && directory.isOfOtherServer(Path.of(backup.file())));
    }

    /** The keys of this cluster that an earlier {@code leave} has kept. */
    List<Path> earlierKeys() throws IOException {
        var found = new ArrayList<Path>();
        for (Path kept : list(files.etc(), "recovery-*.key")) {
            if (isCopy(kept, files.recoveryKey())) {
                found.add(kept);
            }
        }
        for (Path left : list(files.etc(), "left-*")) {
            Path pki = left.resolve("pki");
            boolean sameCa = isCopy(pki.resolve("ca.key"), server.pkiDir().resolve("ca.key"));
            for (Path key : list(pki, "*.key")) {
                String name = key.getFileName().toString();
                // Only these can be the last means to read the data that was kept with them.
                boolean decrypts =
                        name.startsWith("recovery") || name.equals(EncryptionKey.FILE_NAME);
                if ((sameCa && !decrypts) || isCopy(key, server.pkiDir().resolve(name))) {
                    found.add(key);
                }
            }
        }
        return found;
    }

    private static boolean isCopy(Path file, Path original) throws IOException {
        return Stream.of(file, original).allMatch(Files::isRegularFile)
                && Files.mismatch(file, original) < 0;
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        var found = new ArrayList<Path>();
        if (Files.isDirectory(directory)) {
            try (var entries = Files.newDirectoryStream(directory, glob)) {
                entries.forEach(found::add);
            }
        }
        return found.stream().sorted().toList();
    }
}
