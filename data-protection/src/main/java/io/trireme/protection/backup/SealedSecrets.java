package io.trireme.protection.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.text.Sha256;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CaFiles;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.config.stored.ConfiguredFiles;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a restore point that is not in the store. Its file is one header line, followed by
 * this record as JSON, sealed with the {@link RecoveryKey}. Fields may only be added.
 *
 * @param files the {@link SharedSecrets} that the server had
 * @param settings the cluster-wide keys of its configuration, as {@code --key=value} takes them
 * @param configuredFiles empty in a file of 0.3.0 or earlier
 * @param names the names that were added to the API certificate
 * @param retiredKeys the ids of the server's retired recovery keys
 */
record SealedSecrets(
        String clusterId,
        SortedMap<String, String> files,
        SortedMap<String, String> settings,
        Optional<ConfiguredFiles> configuredFiles,
        List<String> names,
        List<String> retiredKeys) {
    private static final byte[] HEADER = "trireme-backup-secrets 1\n".getBytes(UTF_8);
    private static final int FILE_BYTES_MAX = 32 << 20;

    SealedSecrets {
        Objects.requireNonNull(clusterId, "clusterId");
        files = new TreeMap<>(Map.copyOf(files));
        settings = new TreeMap<>(Map.copyOf(settings));
        names = names == null ? List.of() : List.copyOf(names);
        retiredKeys = retiredKeys == null ? List.of() : List.copyOf(retiredKeys);
    }

    static SealedSecrets of(ServerConfig config) throws IOException {
        return new SealedSecrets(
                config.clusterId(),
                new CaFiles(config.pkiDir()).readWithStaged(config.name()).files(),
                config.backups().clusterSettings(),
                Optional.of(ConfiguredFiles.read(config)),
                ClusterPki.addedNames(config),
                RecoveryKeys.retiredIds(config.pkiDir()));
    }

    /** The metadata of the files that {@link #of} reads. */
    static String stamp(ServerConfig config) {
        Path pkiDir = config.pkiDir();
        return Stream.of(
                        SharedSecrets.NAMES.stream().map(pkiDir::resolve).toList(),
                        List.of(
                                new CaFiles(pkiDir).stagedFile(config.name()),
                                config.apiCertificate()),
                        ConfiguredFiles.paths(config))
                .flatMap(List::stream)
                .map(SealedSecrets::stamp)
                .collect(Collectors.joining(","));
    }

    private static String stamp(Path file) {
        try {
            var found = Files.readAttributes(file, BasicFileAttributes.class);
            return found.fileKey() + " " + found.size() + " " + found.lastModifiedTime();
        } catch (IOException _) {
            return "unreadable";
        }
    }

    /** The key inside is the one that seals, so an old key never opens its successor. */
    Optional<RecoveryKey> findRecoveryKey() {
        return Optional.ofNullable(files.get(RecoveryKey.FILE_NAME))
                .map(text -> RecoveryKey.parse(text, RecoveryKey.FILE_NAME));
    }

    /** The content of the file. */
    byte[] seal() {
        return seal(findRecoveryKey().orElseThrow(), JsonMapper.shared().writeValueAsBytes(this));
    }

    static byte[] seal(RecoveryKey key, byte[] json) {
        byte[] sealed = key.seal(HEADER, json);
        return ByteBuffer.allocate(HEADER.length + sealed.length).put(HEADER).put(sealed).array();
    }

    /** Writes a new file, and reads it back. */
    Path write(Path target) throws IOException {
        RecoveryKey key = findRecoveryKey().orElseThrow();
        try (var file = NewFile.begin(target)) {
            file.write(out -> out.write(seal()));
            if (!read(file.part(), RecoveryKeys.of(key)).equals(this)) {
                throw new IOException(file.part() + " does not hold what was written");
            }
            return file.keep();
        }
    }

    static SealedSecrets read(Path file, RecoveryKeys keys) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new ConfigException(file + " is missing; copy it together with the backup");
        }
        try (var in = Files.newInputStream(file)) {
            if (!Arrays.equals(in.readNBytes(HEADER.length), HEADER)) {
                throw unknownFormat(file);
            }
            Optional<byte[]> json = keys.unseal(HEADER, in.readNBytes(FILE_BYTES_MAX));
            if (json.isEmpty()) {
                throw new ConfigException(
                        "%s was sealed with another recovery key, or is damaged; tried %s. Repeat --recovery-key for each key that the cluster has had"
                                .formatted(file, String.join(", ", keys.ids())));
            }
            return parse(json.get()).orElseThrow(() -> unknownFormat(file));
        }
    }

    private static Optional<SealedSecrets> parse(byte[] json) {
        try {
            return Optional.ofNullable(JsonMapper.shared().readValue(json, SealedSecrets.class));
        } catch (JacksonException _) {
            // Its message may quote a key.
            return Optional.empty();
        }
    }

    private static ConfigException unknownFormat(Path file) {
        return new ConfigException(
                file + " is not a backup's secrets in a format that this version reads");
    }

    String digest() {
        return Sha256.hex(JsonMapper.shared().writeValueAsBytes(this));
    }

    SharedSecrets shared() {
        return new SharedSecrets(files);
    }

    /** Names only, so that no key reaches a log. */
    @Override
    public String toString() {
        return "SealedSecrets" + files.keySet();
    }
}
