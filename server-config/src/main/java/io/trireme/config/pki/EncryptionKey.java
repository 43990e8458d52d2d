package io.trireme.config.pki;

import io.trireme.api.text.Sha256;
import io.trireme.common.text.TextFiles;
import io.trireme.config.ConfigException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An AES-256 key that wraps the data keys with which Secrets are stored. The file has one key in
 * base64 per line, the newest last. Keys are only added, so that older backups stay readable.
 */
public record EncryptionKey(String base64) {
    public static final String FILE_NAME = "encryption.key";

    private static final String FORMAT = "[A-Za-z0-9+/]{43}=";
    private static final int KEY_BYTES = 32;
    private static final int ID_BYTES = 8;
    private static final int KEYS_MAX = 1_000;
    private static final int FILE_BYTES_MAX = 1 << 20;

    public EncryptionKey {
        if (!base64.matches(FORMAT)) {
            throw new ConfigException("an encryption key is 44 base64 characters");
        }
    }

    public static EncryptionKey generate() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return new EncryptionKey(Base64.getEncoder().encodeToString(key));
    }

    /** The keys' file in a pki-dir, whether it exists or not. */
    public static Path file(Path pkiDir) {
        return pkiDir.resolve(FILE_NAME);
    }

    /** The copy of a local cluster's keys beside its directory, which outlives that directory. */
    public static Path besideLocalCluster(Path pkiDir) {
        return Path.of(pkiDir.toAbsolutePath().getParent() + "." + FILE_NAME);
    }

    /**
     * The keys of a file; none if it does not exist.
     *
     * @throws ConfigException if it holds something else
     */
    public static List<EncryptionKey> readAll(Path file) throws IOException {
        if (Files.notExists(file)) {
            return List.of();
        }
        if (Files.isDirectory(file) || Files.size(file) > FILE_BYTES_MAX) {
            throw new ConfigException(file + " is not a file of encryption keys");
        }
        return parse(TextFiles.read(file), file.toString());
    }

    /** As {@link #readAll}, but empty if the file is damaged. */
    public static Optional<List<EncryptionKey>> findAll(Path file) throws IOException {
        try {
            return Optional.of(readAll(file));
        } catch (ConfigException _) {
            return Optional.empty();
        }
    }

    /** Parses the text of a key file. */
    public static List<EncryptionKey> parse(String text, String source) {
        List<String> lines = text.lines().map(String::strip).toList();
        var keys = new ArrayList<EncryptionKey>();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).matches(FORMAT)) {
                keys.add(new EncryptionKey(lines.get(i)));
            } else if (!lines.get(i).isEmpty()) {
                throw new ConfigException(
                        "line %d of %s is not an encryption key, which is 44 base64 characters"
                                .formatted(i + 1, source));
            }
        }
        return List.copyOf(keys);
    }

    /** Appends the keys that a file lacks, atomically. Servers in one process may share a file. */
    public static synchronized void addAll(Path file, List<EncryptionKey> keys) throws IOException {
        var all = new ArrayList<>(readAll(file));
        var added = keys.stream().distinct().filter(key -> !all.contains(key)).toList();
        if (!all.addAll(added)) {
            return;
        }
        if (all.size() > KEYS_MAX) {
            throw new ConfigException(
                    "%s is limited to %d keys; remove unused ones".formatted(file, KEYS_MAX));
        }
        PrivateFolder.make(file.toAbsolutePath().getParent());
        PemFiles.write(
                file,
                all.stream().map(key -> key.base64 + "\n").collect(Collectors.joining()),
                true);
    }

    public byte[] secret() {
        return Base64.getDecoder().decode(base64);
    }

    /** The name under which messages and backups refer to this key. */
    public String id() {
        return idOf(secret());
    }

    /** The first 16 hexadecimal digits of a key's SHA-256. */
    public static String idOf(byte[] secret) {
        return Sha256.hex(secret).substring(0, 2 * ID_BYTES);
    }

    /** The id only, so that no key reaches a log. */
    @Override
    public String toString() {
        return id();
    }
}
