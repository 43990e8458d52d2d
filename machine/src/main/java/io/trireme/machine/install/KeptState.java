package io.trireme.machine.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.common.io.Durable;
import io.trireme.config.ConfigText;
import io.trireme.config.pki.DurableFile;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.store.ratis.files.DamagedData;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The places where {@code leave} keeps a store and keys that may be the last copy. The keys stay
 * below /etc, since the store's disk must not hold what decrypts it. Old data is kept in any case,
 * because servers that joined later lack it.
 *
 * @param keysElsewhere the ids of the recovery keys and encryption keys that other servers have
 */
record KeptState(
        MachineFiles files, Path data, Path keys, Elsewhere elsewhere, Set<String> keysElsewhere) {
    /** The state that other servers are known to have. */
    enum Elsewhere {
        NOTHING,
        KEYS,
        KEYS_AND_DATA
    }

    static KeptState at(
            MachineFiles files, Instant now, Elsewhere elsewhere, Set<String> keysElsewhere) {
        String name = "left-" + now.truncatedTo(ChronoUnit.MILLIS).toString().replace(":", "");
        return new KeptState(
                files,
                files.serverState().resolve(name),
                files.etc().resolve(name),
                elsewhere,
                keysElsewhere);
    }

    /** The content of each key file, without the keys that other servers have. */
    private Map<Path, byte[]> lastKeys() throws IOException {
        var last = new TreeMap<Path, byte[]>();
        for (Path file : RecoveryKeys.files(files.pki())) {
            if (RecoveryKeys.findId(file).filter(keysElsewhere::contains).isEmpty()) {
                last.put(file.getFileName(), Files.readAllBytes(file));
            }
        }
        Path file = EncryptionKey.file(files.pki());
        Optional<List<EncryptionKey>> own = EncryptionKey.findAll(file);
        byte[] lines =
                own.isEmpty()
                        ? Files.readAllBytes(file)
                        : own.get().stream()
                                .filter(key -> !keysElsewhere.contains(key.id()))
                                .map(key -> key.base64() + "\n")
                                .collect(Collectors.joining())
                                .getBytes(UTF_8);
        if (lines.length > 0) {
            last.put(file.getFileName(), lines);
        }
        return last;
    }

    private List<Path> olderStores() throws IOException {
        try (var inStore = Files.list(files.store())) {
            return inStore.filter(DamagedData::isCopy).toList();
        } catch (NoSuchFileException _) {
            // The operator has moved data-dir, and `leave` deletes nothing there.
            return List.of();
        }
    }

    private boolean keepsStore() throws IOException {
        return elsewhere != Elsewhere.KEYS_AND_DATA && MachineFiles.hasContent(files.store());
    }

    private boolean keepsKeys() throws IOException {
        return elsewhere == Elsewhere.NOTHING && MachineFiles.hasContent(files.pki());
    }

    private boolean keepsAudit() throws IOException {
        return elsewhere != Elsewhere.KEYS_AND_DATA && MachineFiles.hasContent(files.audit());
    }

    /** Empty if there is nothing to keep, as on a worker. */
    Optional<String> describe() throws IOException {
        var parts = new ArrayList<String>();
        if (keepsStore()) {
            parts.add("the store in " + data);
        } else if (!olderStores().isEmpty()) {
            parts.add("the data from before a repair or recovery in " + data);
        }
        if (keepsKeys()) {
            parts.add("the keys and the configuration in " + keys);
        } else if (!lastKeys().isEmpty()) {
            parts.add("the keys that no other server has in " + keys);
        }
        if (keepsAudit()) {
            parts.add("the audit log in " + audit());
        }
        return Optional.of(String.join(", and ", parts)).filter(text -> !text.isEmpty());
    }

    /** The server must be stopped. The originals that remain can be deleted afterwards. */
    void keep() throws IOException {
        if (keepsKeys()) {
            PrivateFolder.make(keys);
            copy(files.pki(), keys.resolve("pki"));
            if (Files.exists(files.serverConfig())) {
                MachineFiles.write(
                        keys.resolve("server.yaml"),
                        ConfigText.read(files.serverConfig())
                                .text()
                                .replace(files.store().toString(), data.toString())
                                .replace(files.pki().toString(), keys.resolve("pki").toString()));
            }
        } else {
            for (var key : lastKeys().entrySet()) {
                PrivateFolder.make(keys);
                DurableFile.write(keys.resolve(key.getKey()), key.getValue(), true);
            }
        }
        if (keepsStore()) {
            moveIfUsed(files.store(), data);
        } else {
            for (Path store : olderStores()) {
                PrivateFolder.make(data);
                moveIfUsed(store, data.resolve(store.getFileName()));
            }
        }
        if (keepsAudit()) {
            moveIfUsed(files.audit(), audit());
        }
    }

    /** Whether {@link #keep} covers a part of the machine's state. */
    boolean covers(Path state) {
        return switch (elsewhere) {
            case NOTHING ->
                    List.of(files.store(), files.pki(), files.serverConfig()).contains(state);
            case KEYS -> state.equals(files.store());
            case KEYS_AND_DATA -> false;
        };
    }

    private Path audit() {
        return files.audit().resolveSibling("audit-" + data.getFileName());
    }

    private static void moveIfUsed(Path directory, Path target) throws IOException {
        if (MachineFiles.hasContent(directory) && !rename(directory, target)) {
            copy(directory, target);
        }
    }

    /** Returns false for a link or a mount point, which must stay for the next server. */
    private static boolean rename(Path source, Path target) throws IOException {
        if (Files.isSymbolicLink(source)) {
            return false;
        }
        try {
            Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException _) {
            return false;
        }
        Durable.sync(target.getParent());
        return true;
    }

    /** The target gets its name only when it is complete. Links inside stay links. */
    private static void copy(Path directory, Path target) throws IOException {
        Path source = directory.toRealPath();
        Path partial = Files.createTempDirectory(target.getParent(), "copying-");
        try (var walk = Files.walk(source)) {
            List<Path> names = walk.skip(1).map(source::relativize).toList();
            for (Path name : names) {
                Files.copy(source.resolve(name), partial.resolve(name), LinkOption.NOFOLLOW_LINKS);
            }
            for (Path name : names) {
                if (!Files.isSymbolicLink(partial.resolve(name))) {
                    Durable.sync(partial.resolve(name));
                }
            }
            Durable.replace(partial, target);
        } finally {
            MachineFiles.delete(partial);
        }
    }
}
