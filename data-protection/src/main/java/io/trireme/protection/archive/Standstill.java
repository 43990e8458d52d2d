package io.trireme.protection.archive;

import java.time.Duration;
import java.util.Optional;

/**
 * The time for which this process has seen an archive end with one file, on the monotonic clock.
 * The archive's own times stop while nothing is written. One thread uses it.
 */
final class Standstill {
    private Optional<String> end = Optional.empty();
    private long sinceNanos = System.nanoTime();

    Duration measure(Catalog catalog) {
        Optional<String> present = catalog.findEnd().map(ArchiveFile::name);
        if (!present.equals(end)) {
            end = present;
            sinceNanos = System.nanoTime();
        }
        return Duration.ofNanos(System.nanoTime() - sinceNanos);
    }
}
