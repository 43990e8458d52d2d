package io.trireme.node.kubelet.stats;

import java.time.Instant;

/**
 * The size of a file system, and how much of it one consumer uses. {@code usedBytes} and {@code
 * inodesUsed} are the consumer's; the other numbers are the file system's. A file system without a
 * fixed number of inodes, such as Btrfs, has 0 {@code inodes}.
 */
public record FsStats(
        Instant time,
        long availableBytes,
        long capacityBytes,
        long usedBytes,
        long inodesFree,
        long inodes,
        long inodesUsed) {
    /** The consumer's own share of the file system. */
    public FsStats withCapacity(long bytes) {
        long left = Math.clamp(bytes - usedBytes, 0, availableBytes);
        return new FsStats(time, left, bytes, usedBytes, inodesFree, inodes, inodesUsed);
    }

    /** The same file system with the usage of another consumer. */
    public FsStats withUsage(long bytes, long inodeCount) {
        return new FsStats(
                time, availableBytes, capacityBytes, bytes, inodesFree, inodes, inodeCount);
    }
}
