package io.trireme.operations.backups;

import static java.util.Objects.requireNonNullElse;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.protection.archive.ArchiveSource;
import io.trireme.protection.backup.BackupDirectory;
import io.trireme.protection.backup.RestorePoint;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The copies in one server's backup-dir. The components are the fields of a JSON document.
 *
 * @param backups the scheduled backups, the oldest first
 * @param stretches the moments that can be restored from the server's archive
 * @param offSite the server's {@code archive-url}
 * @param recoveryKeys the ids of the server's intact recovery keys, including retired ones
 * @param encryptionKeys the ids of the keys in the server's encryption.key
 */
public record BackupInventory(
        String clusterId,
        List<BackupFile> backups,
        List<ArchiveSource.Stretch> stretches,
        Optional<String> offSite,
        List<String> recoveryKeys,
        List<String> encryptionKeys) {
    public BackupInventory {
        // A server of release 0.4.0 does not send them.
        recoveryKeys = requireNonNullElse(recoveryKeys, List.of());
        encryptionKeys = requireNonNullElse(encryptionKeys, List.of());
    }

    /**
     * One scheduled backup.
     *
     * @param secrets whether sealed secrets lie beside it
     */
    public record BackupFile(String file, String time, long sizeBytes, boolean secrets) {}

    public static BackupInventory read(ServerConfig server) throws IOException {
        return read(server, server.backups().archive().offSite());
    }

    static BackupInventory read(ServerConfig server, Optional<ArchiveUrl> offSite)
            throws IOException {
        var keys = new ArrayList<String>();
        for (Path file : RecoveryKeys.files(server.pkiDir())) {
            RecoveryKeys.findId(file).ifPresent(keys::add);
        }
        return new BackupInventory(
                server.clusterId(),
                files(server),
                ArchiveSource.stretches(new BackupDirectory(server)),
                offSite.map(ArchiveUrl::toString),
                keys,
                EncryptionKey.findAll(EncryptionKey.file(server.pkiDir()))
                        .orElse(List.of())
                        .stream()
                        .map(EncryptionKey::id)
                        .toList());
    }

    /** The ids of the keys with which this server decrypts backups and stores. */
    public List<String> keyIds() {
        return Stream.concat(recoveryKeys.stream(), encryptionKeys.stream()).toList();
    }

    /** The scheduled backups, including those of other servers that share the directory. */
    public static List<BackupFile> files(ServerConfig server) throws IOException {
        var files = new ArrayList<BackupFile>();
        for (var backup : new BackupDirectory(server).all()) {
            Path file = backup.file();
            try {
                files.add(
                        new BackupFile(
                                file.toString(),
                                backup.time().toString(),
                                Files.size(file),
                                Files.exists(RestorePoint.secretsFile(file))));
            } catch (NoSuchFileException _) {
                // It has expired since the directory was listed.
            }
        }
        return files;
    }
}
