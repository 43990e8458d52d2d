package io.trireme.chaos.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A mounted disk that, after a power cut, has what was synced and a seeded subset of the rest:
 * pages, lengths, renames and directory entries. Any process of root can use it unmodified. Its
 * files are held in the heap.
 *
 * <p>Cut the power, end the processes that use the disk, restore the power, and start them again.
 * While the power is off, every change and sync fails with EIO.
 */
public final class PowerCutDisk implements Closeable {
    /** Some faults need nearly all unsynced changes to be lost, and others only one. */
    private static final double[] SURVIVAL_RATES = {0, 0.25, 0.5, 0.5, 0.75, 0.95};

    private final Path directory;
    private final FileTree tree = new FileTree();
    private volatile PowerSupply power;
    private volatile DiskCondition condition = DiskCondition.WORKING;

    /** Null while the disk is not mounted. */
    private FuseMount mount;

    private PowerCutDisk(Path directory) {
        this.directory = directory;
    }

    /** Mounts an empty disk on a directory, which is created if it is missing. Needs root. */
    public static PowerCutDisk mount(Path directory) throws IOException {
        var disk = new PowerCutDisk(Files.createDirectories(directory).toAbsolutePath());
        disk.powerOn();
        return disk;
    }

    private void powerOn() throws IOException {
        power = new PowerSupply();
        mount = FuseMount.open(directory, new FuseSession(tree, power, () -> condition));
    }

    public Path directory() {
        return directory;
    }

    /** Any thread may call this. */
    public void set(DiskCondition next) {
        condition = next;
    }

    /** Cuts the power now. Any thread may call this. */
    public void cut() {
        power.cut();
    }

    /**
     * Cuts the power just before the first operation that matches.
     *
     * @param operation runs on the disk's thread, and must not use the disk
     * @return completes when the power is cut
     */
    public CompletableFuture<Void> cutBefore(Predicate<DiskOperation> operation) {
        return power.cutBefore(operation);
    }

    /**
     * Until the next cut, acts as if the program did not sync the {@linkplain DiskOperation#path
     * paths} that match. This shows whether a test would notice that sync's removal.
     */
    public void ignoreSyncs(String pathPattern) {
        power.ignoreSyncs(path -> path.matches(pathPattern));
    }

    /** Ends a power cut. After the same operations, the same seed leaves the same files. */
    public void restore(long seed) throws IOException {
        var random = new SplittableRandom(seed);
        double rate = SURVIVAL_RATES[random.nextInt(SURVIVAL_RATES.length)];
        remount(() -> random.nextDouble() < rate);
    }

    /** Ends a power cut that no unsynced change has survived. */
    public void restoreOnlySynced() throws IOException {
        remount(() -> false);
    }

    private void remount(BooleanSupplier survives) throws IOException {
        close();
        tree.losePower(survives);
        powerOn();
    }

    @Override
    public void close() throws IOException {
        FuseMount mounted = mount;
        mount = null;
        if (mounted != null) {
            mounted.close();
        }
    }
}
