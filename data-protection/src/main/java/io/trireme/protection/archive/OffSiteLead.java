package io.trireme.protection.archive;

import io.trireme.config.ArchiveUrl;
import io.trireme.store.KeyValue;
import io.trireme.store.backup.BackupReader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;

/**
 * The lead of a cluster's off-site archive over a copy of its store.
 *
 * @param url that cluster's directory, which a restore accepts
 * @param revision the archive's last
 * @param time of that revision
 * @param ownRevision the copy's
 */
public record OffSiteLead(ArchiveUrl url, long revision, Instant time, long ownRevision) {
    /** Empty if the backup has all that its cluster has uploaded below the URL. */
    public static Optional<OffSiteLead> find(ArchiveUrl parent, Path backup) throws IOException {
        var claims = new ArrayList<KeyValue>();
        var summary =
                BackupReader.read(
                        backup,
                        (FullBackup.Keys)
                                entry -> {
                                    if (entry.key().equals(UploaderClaim.KEY)) {
                                        claims.add(entry);
                                    }
                                });
        Optional<UploaderClaim> claim =
                claims.stream()
                        .findFirst()
                        .flatMap(UploaderClaim::parse)
                        .filter(own -> own.clusterId().equals(summary.origin().clusterId()));
        if (claim.isEmpty()) {
            return Optional.empty();
        }
        // A missing directory, as below an unmounted disk, would seem to have no changes.
        if (parent instanceof ArchiveUrl.Directory(Path path) && !Files.isDirectory(path)) {
            throw new IOException("there is no directory " + path);
        }
        long own = summary.revision().value();
        try (var source = ArchiveSource.offSite(parent.resolve(claim.get().directory()))) {
            return source.newestChain()
                    .findEnd()
                    .filter(end -> end.last() > own)
                    .map(end -> new OffSiteLead(source.url(), end.last(), end.time(), own));
        }
    }
}
