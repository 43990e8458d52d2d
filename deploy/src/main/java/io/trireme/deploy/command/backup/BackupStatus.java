package io.trireme.deploy.command.backup;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ErrorResponseException;
import io.trireme.deploy.command.ServerResponses;
import io.trireme.operations.backups.BackupRoutes;
import io.trireme.operations.status.StatusTable;
import io.trireme.protection.archive.ArchiveRoutes;
import io.trireme.protection.archive.ArchiveStatus;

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
        List<String> warnings) {
    static BackupStatus read(AdminClient client, InstantSource clock)
            throws IOException, InterruptedException {
        record Own(Optional<BackupRoutes.Schedule> schedule, ArchiveStatus archive) {}
        var responses =
                ServerResponses.collect(
                        client,
                        server ->
                                new Own(
                                        findSchedule(server),
                                        server.get(ArchiveRoutes.STATUS, ArchiveStatus.class)));
        var schedules = new TreeMap<String, BackupRoutes.Schedule>();
        var archives = new TreeMap<String, ArchiveStatus>();
        var warnings = new ArrayList<>(responses.failures());
        responses
                .results()
                .forEach((name, own) -> {
                    archives.put(name, own.archive());
                    own.schedule().ifPresent(schedule -> schedules.put(name, schedule));
                    if (own.schedule().filter(BackupRoutes.Schedule::failing).isPresent()) {
                        warnings.add(
                                "the last scheduled backup of "
                                        + name
                                        + " failed; its log has the reason");
                    }
                });
        warnings.addAll(new ArchiveReport(archives).warnings(clock.instant()));
        return new BackupStatus(schedules, archives, warnings);
    }

    /** Empty for a server of 0.3.0. */
    private static Optional<BackupRoutes.Schedule> findSchedule(AdminClient server)
            throws IOException, InterruptedException {
        try {
            return Optional.of(server.get(BackupRoutes.SCHEDULE, BackupRoutes.Schedule.class));
        } catch (ErrorResponseException e) {
            if (e.isUnknownRoute()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    String text() {
        var rows = new ArrayList<>(List.of(List.of("SERVER", "SCHEDULE", "LAST BACKUP")));
        for (String name : archives.keySet()) {
            var schedule = Optional.ofNullable(schedules.get(name));
            rows.add(
                    List.of(
                            name,
                            schedule.map(own -> own.scheduled() ? "on" : "off").orElse("unknown"),
                            ArchiveReport.time(schedule.flatMap(BackupRoutes.Schedule::last))));
        }
        return StatusTable.table(rows) + "\n" + new ArchiveReport(archives).text(warnings);
    }
}
