package io.trireme.store.backup;

import static java.util.Objects.requireNonNull;

import java.time.Instant;

/**
 * The origin of a backup.
 *
 * @param clusterId the cluster whose state it holds
 * @param createdBy the member that wrote it
 * @param createdAt by that member's clock, to the millisecond
 * @param confirmed whether a quorum confirmed that it has every write acknowledged before it
 */
public record BackupOrigin(
        String clusterId, String createdBy, Instant createdAt, boolean confirmed) {
    public BackupOrigin {
        requireNonNull(clusterId, "clusterId");
        requireNonNull(createdBy, "createdBy");
        createdAt = Instant.ofEpochMilli(createdAt.toEpochMilli());
    }
}
