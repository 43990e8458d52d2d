/**
 * Eviction of pods when the node runs out of memory, disk space, inodes or process ids, or when a
 * pod exceeds its storage limits. One thread runs {@link
 * io.trireme.node.kubelet.eviction.EvictionManager}; the other classes are pure.
 */
package io.trireme.node.kubelet.eviction;
