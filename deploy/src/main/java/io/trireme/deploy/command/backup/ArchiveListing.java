package io.trireme.deploy.command.backup;

import io.trireme.config.ArchiveUrl;
import io.trireme.deploy.command.volume.VolumeListing;
import io.trireme.operations.status.StatusTable;
import io.trireme.protection.archive.ArchiveSource;
import io.trireme.protection.archive.FileTree;
import io.trireme.protection.volume.Copy;
import io.trireme.protection.volume.CopyRecords;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * The report of {@code backup list URL}.
 *
 * @param origins how each archive at or below the URL began
 */
record ArchiveListing(
        SortedMap<String, String> origins,
        List<ArchiveSource.Stretch> stretches,
        List<Copy> volumeCopies) {
    static ArchiveListing read(String text) throws IOException {
        ArchiveUrl url = ArchiveUrl.parse(text);
        try (var files = FileTree.open(url)) {
            return new ArchiveListing(
                    ArchiveSource.origins(url),
                    ArchiveSource.stretches(url),
                    new CopyRecords(files).list().copies());
        }
    }

    String text() {
        var text = new StringBuilder(table(stretches));
        if (stretches.stream().map(ArchiveSource.Stretch::url).distinct().count() > 1) {
            origins.forEach((archive, origin) -> text.append(archive + " was " + origin + ".\n"));
        }
        if (!volumeCopies.isEmpty()) {
            var newest =
                    CopyRecords.byVolume(volumeCopies.stream()).values().stream()
                            .map(List::getLast);
            text.append(
                    "\nThe newest copy of each local volume:\n"
                            + VolumeListing.copies(newest.toList()));
        }
        return text.toString();
    }

    static String table(List<ArchiveSource.Stretch> stretches) {
        var rows =
                new ArrayList<>(
                        List.of(List.of("FROM", "UNTIL", "REVISIONS", "RECOVERY KEYS", "ARCHIVE")));
        for (var one : stretches) {
            rows.add(
                    List.of(
                            one.firstTime().toString(),
                            one.lastTime().toString(),
                            one.firstRevision() + "-" + one.lastRevision(),
                            one.recoveryKeys().isEmpty()
                                    ? "-"
                                    : String.join("+", one.recoveryKeys()),
                            one.url()));
        }
        return StatusTable.table(rows);
    }
}
