package io.trireme.deploy.command.backup;

import io.trireme.config.admin.AdminClient;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.Prompt;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.deploy.command.WaitOption;
import io.trireme.protection.archive.ArchiveRoutes;
import io.trireme.protection.archive.ArchiveStatus;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * The options and the course of a purge. The servers do the work, so the command can be stopped at
 * any time.
 */
public final class ArchivePurge {
    @Option(names = "--dry-run", description = "print what would be deleted, and change nothing")
    private boolean dryRun;

    @Mixin private Prompt prompt;
    @Mixin private WaitOption wait;
    @Mixin private TimeoutOption timeout;
    @Mixin private ProgressDisplay display;

    /** The archives after the purge, or before it in a dry run. */
    private record Result(boolean dryRun, SortedMap<String, ArchiveStatus> servers) {}

    int run(ClusterTarget cluster) throws IOException, InterruptedException {
        if (!dryRun) {
            prompt.require(question(cluster));
        }
        try (var client = cluster.client(timeout.orElse(Duration.ofSeconds(30)))) {
            if (!dryRun) {
                display.report(new Result(false, purgeAndWait(client, wait, display::result)));
                return 0;
            }
            var archives = ArchiveReport.read(client);
            display.result(
                    "A purge deletes the scheduled backups and this history of %s:\n%sNothing was changed (--dry-run)."
                            .formatted(cluster.name(), archives.text(List.of())));
            display.report(new Result(true, archives.servers()));
            return 0;
        }
    }

    public static String question(ClusterTarget cluster) {
        return "No earlier moment can be restored after a purge. Purge the archive and the scheduled backups of %s?"
                .formatted(cluster.name());
    }

    /** Purges the archive, waits for the servers that respond, and says what was done. */
    public static SortedMap<String, ArchiveStatus> purgeAndWait(
            AdminClient client, WaitOption wait, Consumer<String> out)
            throws IOException, InterruptedException {
        long revision =
                client.send(AdminClient.emptyPost(ArchiveRoutes.PURGE), JsonNode.class)
                        .required("revision")
                        .asLong();
        SortedMap<String, ArchiveStatus> after =
                wait.until(
                        "purge",
                        "backup",
                        () -> {
                            var archives = ArchiveReport.read(client).servers();
                            List<String> pending = ArchiveStatus.pendingPurge(archives, revision);
                            if (!pending.isEmpty()) {
                                throw new IOException(String.join(", ", pending));
                            }
                            return archives;
                        });
        out.accept(describePurge(after, revision));
        return after;
    }

    static String describePurge(SortedMap<String, ArchiveStatus> servers, long revision) {
        var text = new StringBuilder();
        servers.forEach((name, own) ->
                text.append(
                        own.off().isEmpty()
                                ? "Purged the archive of %s before revision %d.\n"
                                        .formatted(name, revision)
                                : "The archive of %s is off, so it was not purged. Delete its old backups, and any earlier archive, from backup-dir.\n"
                                        .formatted(name)));
        List<String> former =
                servers.entrySet().stream()
                        .flatMap(server ->
                                server.getValue().formerArchives().stream()
                                        .map(place -> "  " + server.getKey() + ": " + place + "\n"))
                        .toList();
        if (!former.isEmpty()) {
            text.append(
                    "These copies from before a revert, repair, recovery or restore were not purged, because each may be the last copy of its history. They keep old Secrets until you delete them:\n");
            former.forEach(text::append);
        }
        ArchiveStatus.findVersioningNote(servers).ifPresent(note -> text.append(note).append('\n'));
        return text
                + "A purge replaces a server's scheduled backups with a new one. A server that is down purges when it returns.";
    }
}
