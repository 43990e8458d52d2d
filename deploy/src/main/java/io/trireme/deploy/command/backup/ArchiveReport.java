package io.trireme.deploy.command.backup;

import io.trireme.deploy.command.ServerResponses;
import io.trireme.operations.status.ServerStatus;
import io.trireme.operations.status.StatusReader;
import io.trireme.operations.status.StatusTable;
import io.trireme.protection.archive.ArchiveRoutes;
import io.trireme.protection.archive.ArchiveStatus;
import io.trireme.store.ClusterVersion;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The state of the archives of the servers that respond. */
public record ArchiveReport(SortedMap<String, ArchiveStatus> servers) {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    static ArchiveReport read(StatusReader reader) throws IOException, InterruptedException {
        var statuses = new TreeMap<String, ArchiveStatus>();
        for (ServerStatus server : responding(reader)) {
            statuses.put(
                    server.name(), reader.get(server, ArchiveRoutes.STATUS, ArchiveStatus.class));
        }
        return new ArchiveReport(statuses);
    }

    /** The servers that respond and know the archive, the ready ones first. */
    static List<ServerStatus> responding(StatusReader reader)
            throws IOException, InterruptedException {
        var servers =
                ServerResponses.responding(reader.read().servers()).stream()
                        .filter(server ->
                                server.versions()
                                        .filter(own ->
                                                own.server() >= ClusterVersion.ARCHIVE.value())
                                        .isPresent())
                        .toList();
        if (servers.isEmpty()) {
            throw new IOException(
                    "no server of version "
                            + ClusterVersion.ARCHIVE
                            + " or later responded; see trireme status");
        }
        return servers;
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
