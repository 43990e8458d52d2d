package io.trireme.node.kubelet.fence;

import io.trireme.common.io.Durable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;

/**
 * The boots that ended with a guard within their first hour, one id a line. A power cut looks the
 * same as a reset. A boot that lasts for an hour clears the file, so no wall clock is needed.
 */
record ResetHistory(Path file, String boot) {
    static final int RESETS_MAX = 3;
    static final Duration STABLE_UPTIME = Duration.ofHours(1);

    /** Records that this boot may end by a reset, unless too many have. */
    boolean tryRecord(long uptimeMillis) throws IOException {
        return update(true, uptimeMillis);
    }

    /** Records that this boot has no guard. */
    void recordUnguarded(long uptimeMillis) throws IOException {
        var _ = update(false, uptimeMillis);
    }

    private boolean update(boolean guarding, long uptimeMillis) throws IOException {
        var stored = new TreeSet<String>(Files.exists(file) ? Files.readAllLines(file) : List.of());
        var boots = new TreeSet<>(stored);
        boolean stable = uptimeMillis >= STABLE_UPTIME.toMillis();
        boots.removeIf(one -> stable || one.isBlank() || one.equals(boot));
        boolean permitted = boots.size() < RESETS_MAX;
        if (guarding && permitted && !stable) {
            boots.add(boot);
        }
        if (!boots.equals(stored)) {
            Durable.createDirectories(file.getParent());
            Durable.write(file, String.join("\n", boots));
        }
        return permitted;
    }
}
