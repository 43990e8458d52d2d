package io.trireme.chaos.targets;

import io.trireme.chaos.disk.DiskOperation;
import io.trireme.chaos.disk.PowerCutDisk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The disks of a throw-away cluster: one for each server's directory, on one power supply. */
final class LocalDisks {
    static final Duration STALLED = Duration.ofDays(1);
    static final Duration SLOW = Duration.ofMillis(500);

    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CUT_TIMEOUT = Duration.ofMillis(200);

    private final Path cluster;
    private final LocalProcesses processes;
    private final Map<String, PowerCutDisk> disks = new TreeMap<>();
    private final Map<String, SyncDelay> delays = new ConcurrentHashMap<>();
    private long seed;
    private boolean powered = true;

    LocalDisks(Path cluster) {
        this.cluster = cluster;
        this.processes = new LocalProcesses(cluster);
    }

    /** Tries a mount, because root in a container may not be allowed one. */
    Optional<String> needs() {
        if (!System.getProperty("os.name").equals("Linux")) {
            return Optional.of("Linux");
        }
        try (var _ = PowerCutDisk.mount(cluster.resolveSibling("trial-disk"))) {
            return Optional.empty();
        } catch (IOException _) {
            return Optional.of("root and /dev/fuse, to mount a disk that can fail");
        }
    }

    boolean isMounted() {
        return !disks.isEmpty();
    }

    /**
     * Stops the servers, and moves their directories onto the disks.
     *
     * @param seed decides which unsynced changes survive a power cut
     */
    void mount(List<String> servers, long seed) throws IOException {
        this.seed = seed;
        processes.end("TERM", servers.toArray(String[]::new));
        for (String server : servers) {
            Path directory = cluster.resolve(server);
            Path original = Files.move(directory, cluster.resolveSibling(server));
            Directories.copy(original, mountEmpty(server).directory());
        }
    }

    /** Mounts a disk on the directory of a server that does not exist yet. */
    PowerCutDisk mountEmpty(String server) throws IOException {
        disks.put(server, PowerCutDisk.mount(cluster.resolve(server)));
        return disks.get(server);
    }

    /** Delays each sync, and every other operation behind it. Returns when the first has begun. */
    void delay(String server, Duration time) {
        if (!holdSyncs(server, time).awaitSync(SYNC_TIMEOUT)) {
            throw new NotRunException(
                    "the fault had no visible effect: " + server + " syncs nothing");
        }
    }

    SyncDelay holdSyncs(String server, Duration time) {
        repair(server);
        var delay = new SyncDelay(time);
        delays.put(server, delay);
        var _ =
                disks.get(server)
                        .cutBefore(next -> next.kind() == DiskOperation.Kind.SYNC && delay.hold());
        return delay;
    }

    void repair(String server) {
        Optional.ofNullable(delays.remove(server)).ifPresent(delay -> delay.release(false));
    }

    /** Cuts the power of all servers, if possible while each has written and not yet synced. */
    void cutPower() {
        if (!powered) {
            return;
        }
        powered = false;
        disks.keySet().forEach(server -> holdSyncs(server, STALLED));
        delays.values().forEach(delay -> delay.awaitSync(CUT_TIMEOUT));
        try {
            // Kill first: a server that loses power sees no I/O error, and reports none to a
            // client.
            for (String server : disks.keySet()) {
                processes.find(server).ifPresent(ProcessHandle::destroyForcibly);
            }
        } finally {
            disks.values().forEach(PowerCutDisk::cut);
            delays.values().forEach(delay -> delay.release(true));
        }
        disks.keySet().forEach(processes::awaitExit);
    }

    /** Returns whether it was cut. */
    boolean restorePower() {
        if (powered) {
            return false;
        }
        var random = new SplittableRandom(seed);
        try {
            for (PowerCutDisk disk : disks.values()) {
                disk.restore(random.nextLong());
            }
        } catch (IOException e) {
            throw new NotRunException(e.getMessage(), e);
        }
        powered = true;
        return true;
    }

    /** Kills the servers that use the disks, and discards their data. */
    void unmount() throws IOException {
        cutPower();
        for (PowerCutDisk disk : disks.values()) {
            disk.close();
        }
    }
}
