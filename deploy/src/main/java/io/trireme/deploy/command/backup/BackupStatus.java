package io.trireme.deploy.command.backup;

import io.trireme.config.admin.AdminClient;
import io.trireme.deploy.command.ServerResponses;
import io.trireme.deploy.command.volume.VolumeListing;
import io.trireme.operations.backups.BackupRoutes;
import io.trireme.operations.status.StatusTable;
import io.trireme.protection.archive.ArchiveRoutes;
import io.trireme.protection.archive.ArchiveStatus;
import io.trireme.protection.volume.ClaimStatus;
import io.trireme.protection.volume.VolumeRequest;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The report of {@code backup status}: each server's scheduled backups and archive. */
record BackupStatus(
        SortedMap<String, BackupRoutes.Schedule> schedules,
        SortedMap<String, ArchiveStatus> archives,
        List<ClaimStatus> volumes,
        List<String> warnings) {
    static BackupStatus read(AdminClient client, InstantSource clock)
            throws IOException, InterruptedException {
        record Own(BackupRoutes.Schedule schedule, ArchiveStatus archive) {}
        var responses =
                ServerResponses.collect(
                        client,
                        server ->
                                new Own(
                                        client.on(server)
                                                .get(
                                                        BackupRoutes.SCHEDULE,
                                                        BackupRoutes.Schedule.class),
                                        client.on(server)
                                                .get(ArchiveRoutes.STATUS, ArchiveStatus.class)));
        var schedules = new TreeMap<String, BackupRoutes.Schedule>();
        var archives = new TreeMap<String, ArchiveStatus>();
        var warnings = new ArrayList<>(responses.failures());
        responses
                .results()
                .forEach((name, own) -> {
                    archives.put(name, own.archive());
                    schedules.put(name, own.schedule());
                    if (own.schedule().failing()) {
                        warnings.add(
                                "the last scheduled backup of "
                                        + name
                                        + " failed; its log has the reason");
                    }
                });
        warnings.addAll(new ArchiveReport(archives).warnings(clock.instant()));
        List<ClaimStatus> volumes = List.of();
        try {
            Optional<VolumeRequest.Claims> claims = VolumeListing.find(client);
            volumes = claims.map(VolumeRequest.Claims::items).orElse(volumes);
            claims.ifPresent(found -> found.problems().forEach(one -> warnings.add(one.text())));
        } catch (IOException e) {
            warnings.add("the local volumes are not listed: " + e.getMessage());
        }
        return new BackupStatus(schedules, archives, volumes, warnings);
    }

    String text() {
        var rows = new ArrayList<>(List.of(List.of("SERVER", "SCHEDULE", "LAST BACKUP")));
        schedules.forEach((name, own) ->
                rows.add(
                        List.of(
                                name,
                                own.scheduled() ? "on" : "off",
                                ArchiveReport.time(own.last()))));
        return StatusTable.table(rows)
                + "\n"
                + (volumes.isEmpty() ? "" : VolumeListing.table(volumes) + "\n")
                + new ArchiveReport(archives).text(warnings);
    }
}
