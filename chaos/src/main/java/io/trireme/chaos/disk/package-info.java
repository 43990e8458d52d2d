/**
 * A disk that loses power: {@link io.trireme.chaos.disk.PowerCutDisk}, a FUSE file system in this
 * process' heap. One platform thread per disk serves the kernel and owns the files. The model
 * ({@code FileTree}, {@code Inode}, {@code FileContent}) does no I/O.
 */
package io.trireme.chaos.disk;
