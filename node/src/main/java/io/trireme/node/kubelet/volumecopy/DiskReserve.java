package io.trireme.node.kubelet.volumecopy;

import io.trireme.node.kubelet.eviction.EvictionConfig;
import io.trireme.node.kubelet.eviction.Signal;
import io.trireme.node.kubelet.stats.FileSystems;
import io.trireme.node.kubelet.stats.FsStats;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** The part of a disk that no copy may take: a little more than would get pods evicted. */
record DiskReserve(Path directory, EvictionConfig eviction) implements Supervised.Condition {
    /** Far more than a disk takes between two checks. */
    private static final long MARGIN_BYTES_MAX = 1L << 30;

    @Override
    public void require() throws IOException {
        requireRoom(0);
    }

    void requireRoom(long bytes) throws IOException {
        FsStats disk =
                FileSystems.find(directory, Instant.EPOCH)
                        .orElseThrow(() -> new IOException("there is no directory " + directory));
        long reserveBytes =
                Math.max(
                                eviction.hardLevel(Signal.NODE_FS, disk.capacityBytes()),
                                eviction.hardLevel(Signal.IMAGE_FS, disk.capacityBytes()))
                        + Math.min(MARGIN_BYTES_MAX, disk.capacityBytes() / 10);
        long reserveInodes =
                eviction.hardLevel(Signal.NODE_FS_INODES, disk.inodes()) + disk.inodes() / 100;
        if (disk.availableBytes() - bytes < reserveBytes || disk.inodesFree() < reserveInodes) {
            throw new IOException(
                    "the disk of %s has no room for a copy: %d MiB and %d inodes must stay free"
                            .formatted(directory, reserveBytes >> 20, reserveInodes));
        }
    }
}
