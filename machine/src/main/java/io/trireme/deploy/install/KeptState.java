package io.trireme.deploy.install;

import io.trireme.api.io.Durable;
import io.trireme.deploy.config.ConfigText;
import io.trireme.deploy.pki.PrivateFolder;
import io.trireme.deploy.pki.RecoveryKeys;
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
import java.util.Optional;

/**
 * The places where {@code leave} keeps a store and keys that may be the last copy. The keys stay
 * below /etc, since the store's disk must not hold what decrypts it.
 */
record KeptState(MachineFiles files, Path data, Path keys) {
    static KeptState at(MachineFiles files, Instant now) {
        String name = "left-" + now.truncatedTo(ChronoUnit.MILLIS).toString().replace(":", "");
        return new KeptState(files, files.serverState().resolve(name), files.etc().resolve(name));
    }

    /** Whether the server has old data or retired keys, which servers that joined later lack. */
    boolean hasOlderCopies() throws IOException {
        if (!RecoveryKeys.retiredIds(files.pki()).isEmpty()) {
            return true;
        }
        try (var inStore = Files.list(files.store())) {
            return inStore.anyMatch(DamagedData::isCopy);
        } catch (NoSuchFileException _) {
            // The operator has moved data-dir, and `leave` deletes nothing there.
            return false;
        }
    }

    /** Empty on a worker, which has nothing to keep. */
    Optional<String> describe() throws IOException {
        var parts = new ArrayList<String>();
        if (MachineFiles.hasContent(files.store())) {
            parts.add("the store in " + data);
        }
        if (MachineFiles.hasContent(files.pki())) {
            parts.add("the keys and the configuration in " + keys);
        }
        if (MachineFiles.hasContent(files.audit())) {
            parts.add("the audit log in " + audit());
        }
        return Optional.of(String.join(", and ", parts)).filter(text -> !text.isEmpty());
    }

    /** The server must be stopped. The originals that remain can be deleted afterwards. */
    void keep() throws IOException {
        if (MachineFiles.hasContent(files.pki())) {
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
        }
        moveIfUsed(files.store(), data);
        moveIfUsed(files.audit(), audit());
    }

    /** Whether {@link #keep} covers a part of the machine's state. */
    boolean covers(Path state) {
        return List.of(files.store(), files.pki(), files.serverConfig()).contains(state);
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
