package io.trireme.chaos.life.steps;

import io.trireme.chaos.targets.Directories;
import io.trireme.chaos.targets.LocalMachines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** The administrator's copies of the recovery keys. */
final class KeySafe {
    private final LocalMachines cluster;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<String, Path> copies = new LinkedHashMap<>();

    KeySafe(LocalMachines cluster) {
        this.cluster = cluster;
    }

    /** Copies the keys that are new, and returns all copies. The present key is the last. */
    List<Path> collect() throws IOException {
        lock.lock();
        try {
            // A retired key's name sorts before recovery.key.
            for (Path file : Directories.list(cluster.pki())) {
                if (file.getFileName().toString().matches("recovery(-retired-.*)?[.]key")) {
                    String key = Files.readString(file);
                    Path copy =
                            copies.getOrDefault(
                                    key, cluster.file("recovery-" + copies.size() + ".key"));
                    if (copies.remove(key) == null) {
                        Directories.write(copy, key);
                    }
                    copies.put(key, copy);
                }
            }
            return List.copyOf(copies.values());
        } finally {
            lock.unlock();
        }
    }
}
