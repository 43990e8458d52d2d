package io.trireme.store.ratis.files;

/**
 * The space on the disk of a data directory.
 *
 * @param freeBytes the bytes that this process may still write
 */
public record DiskSpace(long freeBytes, long sizeBytes) {}
