package io.trireme.deploy.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.ClusterPki;
import io.trireme.deploy.pki.RecoveryKey;
import io.trireme.deploy.pki.SharedSecrets;
import io.trireme.store.backup.BackupSummary;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Everything beside the store that a restore on new machines needs. The file {@code BACKUP.secrets}
 * is one header line, followed by this record as JSON, sealed with the {@link RecoveryKey}.
 *
 * @param files the {@link SharedSecrets} that the server had
 * @param settings the cluster-wide keys of its configuration, as {@code --key=value} takes them
 */
public record SealedSecrets(
        String clusterId, SortedMap<String, String> files, SortedMap<String, String> settings) {
    private static final byte[] HEADER = "trireme-backup-secrets 1\n".getBytes(UTF_8);
    private static final int FILE_BYTES_MAX = 4 << 20;

    /** The sealed file of a backup, whether it exists or not. */
    public static Path beside(Path backup) {
        return backup.resolveSibling(backup.getFileName() + ".secrets");
    }

    /**
     * Seals a server's secrets beside a backup, and reads them back.
     *
     * @throws ConfigException if the server has no recovery key, or the file exists
     */
    public static Path write(ServerConfig config, Path backup) throws IOException {
        return writeTo(config, beside(backup));
    }

    /** As {@link #write}, to a file of any name. */
    public static Path writeTo(ServerConfig config, Path target) throws IOException {
        Path keyFile = RecoveryKey.file(config.pkiDir());
        if (Files.notExists(keyFile)) {
            throw new ConfigException(
                    keyFile
                            + " is missing; run `trireme pki --dir DIR --server %s=ADDRESS` where the CAs are, and copy recovery.key to every server"
                                    .formatted(config.name()));
        }
        var key = RecoveryKey.read(keyFile);
        var secrets =
                new SealedSecrets(
                        config.clusterId(),
                        SharedSecrets.readPresent(config.pkiDir()).files(),
                        config.backups().clusterSettings());
        return secrets.writeTo(target, key);
    }

    /** Seals these secrets beside a backup, and reads them back. */
    public Path write(Path backup, RecoveryKey key) throws IOException {
        return writeTo(beside(backup), key);
    }

    private Path writeTo(Path target, RecoveryKey key) throws IOException {
        try (var file = NewFile.begin(target)) {
            file.write(
                    out -> {
                        out.write(HEADER);
                        out.write(key.seal(HEADER, JsonMapper.shared().writeValueAsBytes(this)));
                    });
            if (!unseal(file.part(), key).equals(this)) {
                throw new IOException(file.part() + " does not hold what was written");
            }
            return file.keep();
        }
    }

    /**
     * Unseals the secrets beside a backup.
     *
     * @throws ConfigException if they are missing or damaged, or belong to another key or cluster
     */
    public static SealedSecrets read(Path backup, BackupSummary summary, Path recoveryKey)
            throws IOException {
        Path file = beside(backup);
        if (!Files.isRegularFile(file)) {
            throw new ConfigException(file + " is missing; copy it together with the backup");
        }
        var secrets = unseal(file, RecoveryKey.read(recoveryKey));
        if (!secrets.clusterId.equals(summary.origin().clusterId())) {
            throw new ConfigException(
                    "%s belongs to the cluster %s, but the backup to %s"
                            .formatted(file, secrets.clusterId, summary.origin().clusterId()));
        }
        return secrets;
    }

    private static SealedSecrets unseal(Path file, RecoveryKey key) throws IOException {
        try (var in = Files.newInputStream(file)) {
            if (!Arrays.equals(in.readNBytes(HEADER.length), HEADER)) {
                throw new ConfigException(
                        file + " is not a backup's secrets in a format that this version reads");
            }
            byte[] json =
                    key.unseal(HEADER, in.readNBytes(FILE_BYTES_MAX))
                            .orElseThrow(
                                    () ->
                                            new ConfigException(
                                                    file
                                                            + " was sealed with another recovery key, or is damaged"));
            return JsonMapper.shared().readValue(json, SealedSecrets.class);
        }
    }

    public SharedSecrets shared() {
        return new SharedSecrets(files);
    }

    /**
     * Writes the secrets to a server's pki-dir and, if it then has all CA keys, issues its
     * certificates.
     */
    public void install(ServerConfig config, Instant now) throws IOException {
        shared().write(config.pkiDir());
        if (SharedSecrets.readPresent(config.pkiDir()).missing().isEmpty()) {
            ClusterPki.issueMachine(
                    config.pkiDir(), config.name(), config.certificateAddresses(), now);
        }
    }

    /** The sealed settings that a configuration lacks or has with another value. */
    public SortedMap<String, String> settingsMissingIn(ServerConfig config) {
        var missing = new TreeMap<>(settings);
        missing.entrySet().removeAll(config.backups().clusterSettings().entrySet());
        return missing;
    }

    /** Names only, so that no key reaches a log. */
    @Override
    public String toString() {
        return "SealedSecrets" + files.keySet();
    }
}
