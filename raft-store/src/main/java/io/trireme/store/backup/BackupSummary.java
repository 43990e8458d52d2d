package io.trireme.store.backup;

import io.trireme.store.ClusterVersion;
import io.trireme.store.Revision;

/**
 * The summary of a backup that was read or written in full.
 *
 * @param revision of its last change
 * @param floor the store's compact revision
 * @param sizeBytes of the whole file
 * @param sha256 the file's checksum, in hexadecimal
 * @param clusterVersion of the cluster, and of one that is restored from the file
 */
public record BackupSummary(
        BackupOrigin origin,
        Revision revision,
        Revision floor,
        long leases,
        long keys,
        long sizeBytes,
        String sha256,
        ClusterVersion clusterVersion) {}
