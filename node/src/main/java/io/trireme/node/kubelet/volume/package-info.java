/**
 * Pod volumes: their directories, contents and mounts, in the stock kubelet's layout.
 *
 * <p>Calls for one pod come from that pod's worker; different pods run at the same time. The state
 * is on disk and in the mount table, and every step can be repeated after a crash.
 *
 * <p>Claims and inline CSI and NFS volumes are <i>storage volumes</i>. Each has a thread of its own
 * ({@link StorageVolume}), and file system calls that can hang run on platform threads.
 *
 * <p>Containers write into volumes while this code runs as root. It therefore reaches a volume's
 * contents only relative to open descriptors, one name at a time, and never lets the kernel follow
 * a symlink there. File names are bytes, so neither the JVM's locale nor a name's encoding matters.
 */
package io.trireme.node.kubelet.volume;
