/**
 * The import of a kubeadm or k3s cluster: its etcd's keys and its certificate directory become an
 * ordinary backup with sealed secrets. {@link io.trireme.protection.importing.Import} is the entry.
 *
 * <p>The source is only read. No key is dropped without a line in the report. Memory does not grow
 * with the number of keys, because they are sorted on disk, and no Secret reaches the disk in
 * plaintext unless the source held it so. Everything runs on the caller's thread.
 */
package io.trireme.protection.importing;
