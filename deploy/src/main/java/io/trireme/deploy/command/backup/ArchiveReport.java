package io.trireme.deploy.command.backup;

import io.trireme.client.ApiCall;
import io.trireme.config.admin.AdminClient;
import io.trireme.deploy.command.ServerResponses;
import io.trireme.operations.status.StatusTable;
import io.trireme.protection.archive.ArchiveRoutes;
import io.trireme.protection.archive.ArchiveStatus;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The state of the archives of the servers that respond. */
record ArchiveReport(SortedMap<String, ArchiveStatus> servers) {
    static ArchiveReport read(AdminClient client) throws IOException, InterruptedException {
        var call = ApiCall.get(ArchiveRoutes.STATUS);
        return new ArchiveReport(
                ServerResponses.collect(client, call, ArchiveStatus.class).results());
    }

    List<String> warnings(Instant now) {
        var warnings = new ArrayList<String>();
        servers.forEach((name, own) -> warnings.addAll(own.warnings(name, now)));
        ArchiveStatus.findKeyMismatch(servers).ifPresent(one -> warnings.add(one.text()));
        return warnings;
    }

    String text(List<String> warnings) {
        var rows =
                new ArrayList<>(
                        List.of(
                                List.of(
                                        "ARCHIVE",
                                        "FROM",
                                        "UNTIL",
                                        "SIZE",
                                        "LAST GAP",
                                        "REHEARSED")));
        var notes = new StringBuilder();
        for (var server : servers.entrySet()) {
            String name = server.getKey();
            ArchiveStatus own = server.getValue();
            boolean current = own.off().isEmpty() && own.problem().isEmpty();
            rows.add(
                    List.of(
                            name,
                            time(own.since()),
                            current ? "now" : "-",
                            Math.ceilDiv(own.sizeBytes(), 1 << 20) + " MiB",
                            time(own.lastGap()),
                            time(own.rehearsed())));
            own.offSite()
                    .filter(ArchiveStatus.OffSite::uploader)
                    .ifPresent(remote -> rows.add(offSiteRow(name, remote)));
            if (!own.off().isEmpty()) {
                notes.append("the archive of " + name + " is off: " + own.off() + "\n");
            }
        }
        ArchiveStatus.findVersioningNote(servers).ifPresent(note -> notes.append(note + "\n"));
        warnings.forEach(warning -> notes.append("warning: " + warning + "\n"));
        return StatusTable.table(rows) + notes;
    }

    private static List<String> offSiteRow(String uploader, ArchiveStatus.OffSite remote) {
        return List.of(
                "off site, by " + uploader,
                "-",
                time(remote.newest()),
                "-",
                time(remote.lastGap()),
                time(remote.rehearsed()));
    }

    static String time(Optional<Instant> time) {
        return time.map(one -> one.truncatedTo(ChronoUnit.SECONDS).toString()).orElse("-");
    }
}
