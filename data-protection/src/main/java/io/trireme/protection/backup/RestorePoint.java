package io.trireme.protection.backup;

import io.trireme.config.BackupSettings;
import io.trireme.config.ClusterSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.EncryptionSettings;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.config.store.StoreSettings;
import io.trireme.config.stored.ConfiguredFiles;
import io.trireme.config.stored.SettingFiles;
import io.trireme.store.Revision;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.backup.BackupSummary;
import io.trireme.store.ratis.RestoredMember;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * One moment of a cluster with all that it needs on new machines: the store's data, the CAs and
 * keys, the settings with their files, and the certificate names. On disk it is {@code FILE} and
 * the sealed {@code FILE.secrets}. Every backup and restore goes through this class. Immutable.
 */
public final class RestorePoint {

    private final BackupData data;
    private final Optional<SealedSecrets> secrets;
    private final Optional<RestoredKey> recoveryKey;
    private final List<EncryptionKey> keys;
    private final boolean drill;

    private RestorePoint(
            BackupData data,
            Optional<SealedSecrets> secrets,
            Optional<RestoredKey> recoveryKey,
            List<EncryptionKey> keys,
            boolean drill) {
        this.data = data;
        this.secrets = secrets;
        this.recoveryKey = recoveryKey;
        this.keys = keys;
        this.drill = drill;
    }

    /** The sealed file of a backup, whether it exists or not. */
    public static Path secretsFile(Path backup) {
        return backup.resolveSibling(backup.getFileName() + ".secrets");
    }

    /**
     * Completes a backup with a server's present keys and settings. Returns the sealed file.
     *
     * @throws ConfigException if the server has no recovery key, or the file exists
     */
    public static Path seal(ServerConfig config, Path backup) throws IOException {
        return sealTo(config, secretsFile(backup));
    }

    /** As {@link #seal}, to a file of any name. */
    public static Path sealTo(ServerConfig config, Path target) throws IOException {
        return requireSecrets(config).write(target);
    }

    /** As {@link #seal}, but returns the content of the file. */
    public static byte[] sealed(ServerConfig config) throws IOException {
        return requireSecrets(config).seal();
    }

    private static SealedSecrets requireSecrets(ServerConfig config) throws IOException {
        var secrets = SealedSecrets.of(config);
        if (secrets.findRecoveryKey().isEmpty()) {
            throw new ConfigException(
                    "%s is missing; run `trireme pki --dir DIR --server %s=ADDRESS` where the CAs are, and copy recovery.key to every server"
                            .formatted(RecoveryKey.file(config.pkiDir()), config.name()));
        }
        return secrets;
    }

    /**
     * Completes and verifies a backup that no server wrote. The recovery key is in {@code shared}.
     */
    public static void sealImported(
            Path backup,
            SharedSecrets shared,
            SortedMap<String, String> settings,
            ConfiguredFiles files,
            List<String> names)
            throws IOException {
        String clusterId = BackupReader.verify(backup).origin().clusterId();
        var _ =
                new SealedSecrets(
                                clusterId,
                                shared.files(),
                                settings,
                                Optional.of(files),
                                names,
                                List.of())
                        .write(secretsFile(backup));
    }

    /** A text that changes when a running server should {@link #seal} again. It opens no file. */
    public static String stamp(ServerConfig config) {
        return SealedSecrets.stamp(config);
    }

    /**
     * Verifies a backup and unseals its secrets. Without any key, the result has only the data.
     *
     * @throws ConfigException if the secrets are missing or damaged, or of another key or cluster
     * @throws io.trireme.store.backup.BackupFileException if the data is damaged
     */
    public static RestorePoint read(Path backup, RecoveryKeys given) throws IOException {
        return read(backup, given, Optional.empty());
    }

    /**
     * Reads a backup that was assembled from an archive.
     *
     * @param newestKeyId that of the recovery key with which the archive was last sealed
     */
    public static RestorePoint read(Path backup, RecoveryKeys given, Optional<String> newestKeyId)
            throws IOException {
        var data = BackupData.read(backup);
        if (given.isEmpty()) {
            return new RestorePoint(data, Optional.empty(), Optional.empty(), List.of(), false);
        }
        var secrets = SealedSecrets.read(secretsFile(backup), given);
        String clusterId = data.summary().origin().clusterId();
        if (!secrets.clusterId().equals(clusterId)) {
            throw new ConfigException(
                    "%s belongs to the cluster %s, but the backup to %s"
                            .formatted(secretsFile(backup), secrets.clusterId(), clusterId));
        }
        return new RestorePoint(
                data,
                Optional.of(secrets),
                secrets.findRecoveryKey()
                        .map(own ->
                                RestoredKey.plan(own, secrets.retiredKeys(), given, newestKeyId)),
                secrets.shared().encryptionKeys(),
                false);
    }

    /**
     * This restore point without the settings, Nodes and names that lead to the original cluster.
     */
    public RestorePoint asDrill() {
        return new RestorePoint(data, secrets, recoveryKey, keys, true);
    }

    /**
     * Adds the needed encryption keys among those given, or in their old places on this machine.
     */
    public RestorePoint withEncryptionKeys(List<EncryptionKey> given) {
        return new RestorePoint(
                data,
                secrets,
                recoveryKey,
                Stream.concat(keys.stream(), data.select(given).stream()).distinct().toList(),
                drill);
    }

    /** A digest of what {@link #seal} would seal now. */
    public static String digest(ServerConfig config) throws IOException {
        return SealedSecrets.of(config).digest();
    }

    /** A digest of the sealed part; empty text if there is none. */
    public String digest() {
        return secrets.map(SealedSecrets::digest).orElse("");
    }

    public Path file() {
        return data.file();
    }

    public BackupSummary summary() {
        return data.summary();
    }

    public boolean isDrill() {
        return drill;
    }

    public boolean hasSecrets() {
        return secrets.isPresent();
    }

    /** The ids of the keys that the Secrets and the files of cluster settings need. */
    public List<String> neededKeys() {
        return data.neededKeys();
    }

    /** The CA files that the backup's server did not have. */
    public List<String> missingCaFiles() {
        return secrets.map(one -> one.shared().missing()).orElse(List.of());
    }

    /** The names that the API certificates need beside those of the new machines. */
    public List<String> certificateNames() {
        return secrets.filter(_ -> !drill).map(SealedSecrets::names).orElse(List.of());
    }

    /** The cluster-wide keys of server.yaml, for a server after {@link #installSecrets}. */
    public SortedMap<String, String> settings(Path pkiDir) {
        var settings = new TreeMap<String, String>();
        secrets.ifPresent(one -> settings.putAll(one.settings()));
        settings.putAll(files().values(pkiDir));
        settings.keySet().removeAll(dropped());
        return settings;
    }

    private ConfiguredFiles files() {
        return secrets.flatMap(SealedSecrets::configuredFiles)
                .orElse(ConfiguredFiles.NONE)
                .without(dropped());
    }

    /**
     * The reason for each file that the server could not read, unless a cluster setting replaces
     * it.
     */
    private SortedMap<String, String> lostFiles() {
        var lost = new TreeMap<>(files().unreadable());
        lost.keySet().removeAll(data.settings().settings().entries().keySet());
        return lost;
    }

    private Set<String> dropped() {
        return drill ? Drill.SETTINGS : Set.of();
    }

    /** The sentences on the settings that this restore point lacks. */
    public List<String> omissions() {
        var warnings = new ArrayList<String>();
        if (secrets.flatMap(SealedSecrets::configuredFiles).isEmpty()) {
            warnings.add(BackupSettings.NOT_RESTORED);
        }
        lostFiles()
                .values()
                .forEach(why ->
                        warnings.add("the backup lacks a file, so set its key again: " + why));
        return warnings;
    }

    /** The sentences that an operator should read before a restore into a pki-dir. */
    public List<String> warnings(Path pkiDir) throws IOException {
        var warnings = new ArrayList<>(omissions());
        if (drill) {
            warnings.add(
                    "a drill leaves out the Nodes, and "
                            + String.join(", ", new TreeSet<>(Drill.SETTINGS)));
            warnings.add(
                    "pods that run in a drill have production's Secrets, and can reach what those open");
        } else if (recoveryKey.isPresent()) {
            warnings.add(recoveryKey.get().in(pkiDir).describe());
        }
        return warnings;
    }

    /**
     * Decrypts every encrypted value with only the keys of this restore point, one value at a time.
     *
     * @return the number of encrypted objects
     * @throws ConfigException naming a missing key or file, or a value that cannot be decrypted
     */
    public long verify() throws IOException {
        for (var lost : lostFiles().entrySet()) {
            // Whoever restores from the bucket brings credentials for it.
            if (!lost.getKey().equals(ClusterSettings.ARCHIVE_URL)) {
                throw new ConfigException(
                        "the backup lacks a file that server.yaml names; put it back on the server: "
                                + lost.getValue());
            }
        }
        Optional<String> providerConfig = files().findText(EncryptionSettings.PROVIDER_CONFIG);
        Optional<String> missing = data.findMissing(keys, providerConfig);
        if (missing.isPresent()) {
            throw new ConfigException(
                    "the backup needs the encryption key %s, which its sealed secrets lack"
                            .formatted(missing.get()));
        }
        return data.decryptAll(keys, providerConfig);
    }

    /**
     * Requires that a server with these settings could start on the data.
     *
     * @throws ConfigException naming the first key that is missing
     */
    public void requireKeys(EncryptionSettings settings) throws IOException {
        String key = EncryptionSettings.PROVIDER_CONFIG;
        Optional<String> providerConfig =
                settings.providerConfig()
                        .map(file -> SettingFiles.read(key, file.toString()).texts().get(key))
                        .or(() -> files().findText(key));
        Optional<String> missing = data.findMissing(keys, providerConfig);
        if (missing.isPresent() && !settings.allowMissingKeys()) {
            String remedy =
                    data.keyring().configuredKeys().contains(missing.get())
                            ? "set " + key + " to a file that has it"
                            : "give --encryption-key an encryption.key that has it, or use the recovery key";
            throw new ConfigException(
                    "the backup needs the encryption key %s; %s. If the key is lost, %s restores everything else"
                            .formatted(
                                    missing.get(), remedy, EncryptionSettings.ALLOW_MISSING_KEYS));
        }
    }

    /**
     * Checks a server that its operator has configured.
     *
     * @throws ConfigException if its pki-dir has other keys, or a drill would act as the original
     */
    public void requireCompatible(ServerConfig config) throws IOException {
        shared(config.pkiDir()).requireCompatible(config.pkiDir());
        for (String key : new TreeSet<>(dropped())) {
            if (config.backups().fileSettings().containsKey(key)
                    || config.backups().clusterSettings().containsKey(key)) {
                throw new ConfigException(
                        "a drill could reach production through %s; remove that key from the configuration"
                                .formatted(key));
            }
        }
    }

    private SharedSecrets shared(Path pkiDir) throws IOException {
        var files = new TreeMap<String, String>();
        secrets.ifPresent(one -> files.putAll(one.files()));
        if (recoveryKey.isPresent()) {
            files.put(RecoveryKey.FILE_NAME, recoveryKey.get().in(pkiDir).next().text());
        }
        return new SharedSecrets(files);
    }

    /** Writes the CAs, the keys and the settings' files to a pki-dir. It may be repeated. */
    public void installSecrets(Path pkiDir) throws IOException {
        if (hasSecrets()) {
            shared(pkiDir).write(pkiDir);
        }
        if (recoveryKey.filter(RestoredKey::retired).isPresent()) {
            RecoveryKey own = recoveryKey.get().own();
            own.write(RecoveryKeys.retiredFile(pkiDir, own.id()));
        }
        for (RecoveryKey earlier : recoveryKey.map(RestoredKey::earlier).orElse(List.of())) {
            earlier.write(RecoveryKeys.retiredFile(pkiDir, earlier.id()));
        }
        files().write(pkiDir);
    }

    /** Adds the encryption keys to a file. Returns whether there are any. */
    public boolean saveEncryptionKeys(Path file) throws IOException {
        EncryptionKey.addAll(file, keys);
        return !keys.isEmpty();
    }

    /** Issues a server's certificates with the old names, if its pki-dir has all CA keys. */
    public void issueCertificates(ServerConfig config, Instant now) throws IOException {
        if (hasSecrets() && SharedSecrets.readPresent(config.pkiDir()).missing().isEmpty()) {
            ClusterPki.issueMachine(
                    config.pkiDir(),
                    config.name(),
                    Stream.concat(
                                    config.certificateAddresses().stream(),
                                    certificateNames().stream())
                            .toList(),
                    now);
        }
    }

    /**
     * Creates a server's data directory, whole or not at all, and gives it the keys for that data.
     *
     * @param first the revision with which the new store begins
     * @throws ConfigException if the file has changed since it was read
     */
    public void installData(ServerConfig config, Revision first) throws IOException {
        boolean _ = saveEncryptionKeys(EncryptionKey.file(config.pkiDir()));
        var member = StoreSettings.of(config);
        var found =
                drill
                        ? RestoredMember.make(member, file(), first, Optional.of(Drill::filter))
                        : RestoredMember.make(member, file(), first);
        if (!found.equals(summary())) {
            throw new ConfigException(
                    "%s was changed while it was being restored; delete %s"
                            .formatted(file(), config.dataDir()));
        }
    }
}
