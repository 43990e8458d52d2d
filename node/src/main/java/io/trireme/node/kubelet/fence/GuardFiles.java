package io.trireme.node.kubelet.fence;

import io.trireme.common.io.Durable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The files {@code guards} and {@code armed} of {@code enforcer.sh}. One thread publishes; any may
 * use the methods about the watchdog.
 */
public final class GuardFiles {
    /** The guards for which the enforcer runs a watchdog with this timeout. */
    record Armed(Set<String> uids, Duration timeout) {
        static final Armed NONE = new Armed(Set.of(), Duration.ZERO);
    }

    private final Path directory;

    /** By pod uid, the time since which the file has had the guard. */
    private final Map<String, Long> publishedMillis = new TreeMap<>();

    private Optional<Watchdog> published = Optional.empty();
    private volatile Optional<Watchdog> watchdog = Optional.empty();

    GuardFiles(Path directory) {
        this.directory = directory;
    }

    /** Ends the guards of a node that is being removed. Its volumes must be unmounted. */
    public static void clear(Path directory) throws IOException {
        var files = new GuardFiles(directory);
        files.restore();
        files.publish(Set.of());
    }

    /** Takes over what an earlier agent left since the machine booted. */
    void restore() throws IOException {
        List<String> lines = read("guards");
        published = lines.stream().findFirst().flatMap(Watchdog::parse);
        watchdog = published;
        lines.stream().skip(1).forEach(uid -> publishedMillis.put(uid, 0L));
    }

    Set<String> uids() {
        return Set.copyOf(publishedMillis.keySet());
    }

    void useWatchdog(Watchdog next) {
        watchdog = Optional.of(next);
    }

    Optional<String> findWatchdogProblem() throws IOException {
        List<String> lines = read("armed");
        return watchdog.map(Watchdog::device)
                .filter(device -> lines.indexOf("failed " + device) == 0)
                .map(device ->
                        "cannot open the watchdog " + device + "; does another program use it?");
    }

    void publish(Set<String> uids) throws IOException {
        Optional<Watchdog> next = watchdog;
        if (uids.equals(publishedMillis.keySet()) && (uids.isEmpty() || next.equals(published))) {
            return;
        }
        var text = new StringBuilder(next.map(Watchdog::format).orElse("") + "\n");
        uids.forEach(uid -> text.append(uid).append('\n'));
        Files.createDirectories(directory);
        Durable.write(directory.resolve("guards"), text.toString());
        published = next;
        long now = Uptime.millis();
        publishedMillis.keySet().retainAll(uids);
        uids.forEach(uid -> publishedMillis.putIfAbsent(uid, now));
    }

    /** A guard is armed if the enforcer has fed the watchdog since it could read the guard. */
    Armed readArmed() throws IOException {
        if (publishedMillis.isEmpty() || published.isEmpty()) {
            return Armed.NONE;
        }
        String[] fields = read("armed").stream().findFirst().orElse("").split(" ", 2);
        if (fields.length < 2
                || !fields[0].matches("[0-9]{1,18}")
                || !fields[1].equals(published.get().device().toString())) {
            return Armed.NONE;
        }
        var loaded = new TreeMap<>(publishedMillis);
        loaded.values().removeIf(since -> since >= Long.parseLong(fields[0]));
        return new Armed(loaded.keySet(), published.get().timeout());
    }

    private List<String> read(String file) throws IOException {
        try {
            return Files.readAllLines(directory.resolve(file));
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }
}
