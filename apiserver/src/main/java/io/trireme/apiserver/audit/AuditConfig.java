package io.trireme.apiserver.audit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The audit policy and backends of a server. Without a backend nothing is audited.
 *
 * @param policyFile empty for the default policy
 */
public record AuditConfig(Optional<Path> policyFile, Optional<Log> log, Optional<Webhook> webhook) {
    public static final AuditConfig OFF =
            new AuditConfig(Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * The log backend. A limit of zero means no limit.
     *
     * @param path {@code -} for standard output
     * @param bytesMax the size at which the file is rotated
     * @param backupsMax the number of rotated files to keep
     * @param ageMax how long rotated files are kept
     * @param reserveBytes events are dropped while the disk has less free space than this; with a
     *     reserve, an unwritable file does not stop the start
     */
    public record Log(
            Path path,
            long bytesMax,
            int backupsMax,
            Duration ageMax,
            boolean compress,
            long reserveBytes) {}

    /**
     * The webhook backend.
     *
     * @param batchWait how long an event waits for its batch to fill
     * @param initialBackoff the delay before a failed batch is first sent again
     */
    public record Webhook(
            Path kubeconfig, int batchSize, Duration batchWait, Duration initialBackoff) {}
}
