package io.trireme.config.pki;

import io.trireme.config.ConfigException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Several recovery keys: those that an operator gives to a restore, or those of a pki-dir. A
 * pki-dir keeps each key that was replaced, because older backups need it.
 */
public record RecoveryKeys(List<RecoveryKey> all) {
    public static final RecoveryKeys NONE = new RecoveryKeys(List.of());

    private static final Pattern RETIRED = Pattern.compile("recovery-retired-([0-9a-f]{16})\\.key");

    public RecoveryKeys {
        all = all.stream().distinct().toList();
    }

    public static RecoveryKeys of(RecoveryKey... keys) {
        return new RecoveryKeys(List.of(keys));
    }

    /**
     * @throws ConfigException if a file is missing or is not a recovery key
     */
    public static RecoveryKeys read(List<Path> files) throws IOException {
        var keys = new ArrayList<RecoveryKey>();
        for (Path file : files) {
            keys.add(RecoveryKey.read(file));
        }
        return new RecoveryKeys(keys);
    }

    /** The key with which a server seals; a cluster may have been created without one. */
    public static Optional<RecoveryKey> findCurrent(Path pkiDir) throws IOException {
        Path file = RecoveryKey.file(pkiDir);
        return Files.notExists(file) ? Optional.empty() : Optional.of(RecoveryKey.read(file));
    }

    /** A server's current key, followed by its retired ones. */
    public static RecoveryKeys ofServer(Path pkiDir) throws IOException {
        return new RecoveryKeys(
                Stream.concat(findCurrent(pkiDir).stream(), retired(pkiDir).all.stream()).toList());
    }

    /** The keys of a pki-dir that should seal nothing new. */
    public static RecoveryKeys retired(Path pkiDir) throws IOException {
        return read(retiredIds(pkiDir).stream().map(id -> retiredFile(pkiDir, id)).toList());
    }

    /** It opens no file, so a damaged old key cannot prevent a backup. */
    public static List<String> retiredIds(Path pkiDir) throws IOException {
        if (!Files.isDirectory(pkiDir)) {
            return List.of();
        }
        try (var files = Files.list(pkiDir)) {
            return files.map(file -> RETIRED.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> name.group(1))
                    .sorted()
                    .toList();
        }
    }

    /** The files of a server's current key and of its retired ones. */
    public static List<Path> files(Path pkiDir) throws IOException {
        return Stream.concat(
                        Stream.of(RecoveryKey.file(pkiDir)).filter(Files::exists),
                        retiredIds(pkiDir).stream().map(id -> retiredFile(pkiDir, id)))
                .toList();
    }

    /** The id of the key in a file; empty if the file is damaged or cannot be read. */
    public static Optional<String> findId(Path file) throws IOException {
        try {
            return Optional.of(RecoveryKey.read(file).id());
        } catch (ConfigException _) {
            return Optional.empty();
        }
    }

    /** The file of a retired key, whether it exists or not. */
    public static Path retiredFile(Path pkiDir, String id) {
        return pkiDir.resolve("recovery-retired-" + id + ".key");
    }

    /** Retires the current key of a pki-dir and then replaces it. It may be repeated. */
    public static void replace(Path pkiDir, RecoveryKey next) throws IOException {
        Optional<RecoveryKey> old = findCurrent(pkiDir);
        if (old.equals(Optional.of(next))) {
            return;
        }
        if (old.isPresent()) {
            old.get().write(retiredFile(pkiDir, old.get().id()));
        }
        next.write(RecoveryKey.file(pkiDir));
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public List<String> ids() {
        return all.stream().map(RecoveryKey::id).toList();
    }

    public Optional<RecoveryKey> find(String id) {
        return all.stream().filter(key -> key.id().equals(id)).findFirst();
    }

    /** Decrypts a message; empty if it is damaged or none of the keys sealed it. */
    public Optional<byte[]> unseal(byte[] header, byte[] sealed) {
        return all.stream().flatMap(key -> key.unseal(header, sealed).stream()).findFirst();
    }
}
