package io.trireme.deploy.command;

import io.trireme.deploy.archive.ArchiveRoutes;
import io.trireme.deploy.archive.ArchiveSource;
import io.trireme.deploy.archive.ArchiveStatus;
import io.trireme.deploy.config.ArchiveUrl;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.status.ServerStatus;
import io.trireme.deploy.status.StatusReader;
import io.trireme.deploy.status.StatusTable;
import io.trireme.store.ClusterVersion;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The archive of changes. The servers do the work, so the command can be stopped at any time. */
@Command(
        name = "archive",
        description = "Shows and purges the archive of changes.",
        mixinStandardHelpOptions = true)
public final class ArchiveCommand implements Runnable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(
            name = "status",
            description = {
                "Shows each server's archive, the off-site copy and the last rehearsals.",
                "Exits with 1 if there is a warning."
            },
            mixinStandardHelpOptions = true)
    int status(@Mixin ReportFormat output, @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        try (var reader = cluster.statusReader(timeout.orElse(TIMEOUT))) {
            SortedMap<String, ArchiveStatus> servers = read(reader, responding(reader));
            Instant now = InstantSource.system().instant();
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
            var notes = new ArrayList<String>();
            var warnings = new ArrayList<String>();
            servers.forEach(
                    (name, own) -> {
                        boolean current = own.off().isEmpty() && own.problem().isEmpty();
                        rows.add(
                                List.of(
                                        name,
                                        text(own.since()),
                                        current ? "now" : "-",
                                        Math.ceilDiv(own.sizeBytes(), 1 << 20) + " MiB",
                                        text(own.lastGap()),
                                        text(own.rehearsed())));
                        own.offSite()
                                .filter(ArchiveStatus.OffSite::uploader)
                                .ifPresent(
                                        remote ->
                                                rows.add(
                                                        List.of(
                                                                "off site, by " + name,
                                                                "-",
                                                                text(remote.newest()),
                                                                "-",
                                                                text(remote.lastGap()),
                                                                text(remote.rehearsed()))));
                        if (!own.off().isEmpty()) {
                            notes.add("the archive of " + name + " is off: " + own.off());
                        }
                        warnings.addAll(own.warnings(name, now));
                    });
            ArchiveStatus.findKeyMismatch(servers).ifPresent(warnings::add);
            ArchiveStatus.findVersioningNote(servers).ifPresent(notes::add);
            warnings.forEach(warning -> notes.add("warning: " + warning));
            print(
                    output,
                    Map.of("servers", servers),
                    StatusTable.table(rows)
                            + notes.stream()
                                    .map(note -> note + "\n")
                                    .collect(Collectors.joining()));
            return warnings.isEmpty() ? 0 : 1;
        }
    }

    @Command(
            name = "list",
            description =
                    "Shows what can be restored from an archive, and with which recovery keys. It needs no cluster and no key.",
            mixinStandardHelpOptions = true)
    int list(
            @Parameters(
                            paramLabel = "URL",
                            description =
                                    "s3://BUCKET/PREFIX, or a directory such as a server's backup-dir")
                    String url,
            @Mixin ReportFormat output)
            throws IOException {
        List<ArchiveSource.Stretch> stretches = ArchiveSource.stretches(ArchiveUrl.parse(url));
        var rows =
                new ArrayList<>(
                        List.of(List.of("FROM", "UNTIL", "REVISIONS", "RECOVERY KEYS", "ARCHIVE")));
        stretches.forEach(
                one ->
                        rows.add(
                                List.of(
                                        one.firstTime().toString(),
                                        one.lastTime().toString(),
                                        one.firstRevision() + "-" + one.lastRevision(),
                                        one.recoveryKeys().isEmpty()
                                                ? "-"
                                                : String.join("+", one.recoveryKeys()),
                                        one.url())));
        SortedMap<String, String> origins = ArchiveSource.origins(ArchiveUrl.parse(url));
        var text = new StringBuilder(StatusTable.table(rows));
        if (stretches.stream().map(ArchiveSource.Stretch::url).distinct().count() > 1) {
            origins.forEach((archive, origin) -> text.append(archive + " was " + origin + ".\n"));
        }
        print(
                output,
                new TreeMap<>(Map.of("stretches", stretches, "origins", origins)),
                text.toString());
        return 0;
    }

    @Command(
            name = "purge",
            description = {
                "Deletes all history from the archive, on every server and off site, and begins it again with a full backup.",
                "Run it after `secrets rotate` to be rid of old values. It cannot be undone."
            },
            mixinStandardHelpOptions = true)
    int purge(
            @Option(
                            names = "--yes",
                            required = true,
                            description =
                                    "confirm that no earlier moment can be restored afterwards")
                    boolean yes,
            @Mixin WaitOption wait,
            @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        if (!yes) {
            throw new ConfigException("a purge needs --yes");
        }
        try (var reader = cluster.statusReader(timeout.orElse(TIMEOUT))) {
            print(purgeAndWait(reader, wait) + "\n");
            return 0;
        }
    }

    /** Purges the archive, waits for the servers that respond, and says what was done. */
    static String purgeAndWait(StatusReader reader, WaitOption wait)
            throws IOException, InterruptedException {
        long revision =
                reader.call(responding(reader).getFirst(), "POST", ArchiveRoutes.PURGE, "")
                        .required("revision")
                        .asLong();
        return wait.until(
                "purge",
                "archive",
                () -> {
                    SortedMap<String, ArchiveStatus> servers = read(reader, responding(reader));
                    List<String> pending = ArchiveStatus.pendingPurge(servers, revision);
                    if (!pending.isEmpty()) {
                        throw new IOException(String.join(", ", pending));
                    }
                    return describePurge(servers, revision);
                });
    }

    static String describePurge(SortedMap<String, ArchiveStatus> servers, long revision) {
        var text = new StringBuilder();
        servers.forEach(
                (name, own) ->
                        text.append(
                                own.off().isEmpty()
                                        ? "Purged the archive of %s before revision %d.\n"
                                                .formatted(name, revision)
                                        : "The archive of %s is off, so it was not purged. If it was on before, delete it from backup-dir.\n"
                                                .formatted(name)));
        List<String> former =
                servers.entrySet().stream()
                        .flatMap(
                                server ->
                                        server.getValue().formerArchives().stream()
                                                .map(
                                                        place ->
                                                                "  "
                                                                        + server.getKey()
                                                                        + ": "
                                                                        + place
                                                                        + "\n"))
                        .toList();
        if (!former.isEmpty()) {
            text.append(
                    "These archives from before a revert, recovery or restore were not purged, because each may be the last copy of its history. They keep old Secrets until you delete them:\n");
            former.forEach(text::append);
        }
        ArchiveStatus.findVersioningNote(servers).ifPresent(note -> text.append(note).append('\n'));
        return text
                + "A server that is down purges when it returns. Scheduled backups are not changed.";
    }

    /** The servers that respond and know the archive, the ready ones first. */
    private static List<ServerStatus> responding(StatusReader reader)
            throws IOException, InterruptedException {
        var servers =
                SecretsCommand.responding(reader.read().servers()).stream()
                        .filter(
                                server ->
                                        server.versions()
                                                .filter(
                                                        own ->
                                                                own.server()
                                                                        >= ClusterVersion.ARCHIVE
                                                                                .value())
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

    private static SortedMap<String, ArchiveStatus> read(
            StatusReader reader, List<ServerStatus> servers)
            throws IOException, InterruptedException {
        var statuses = new TreeMap<String, ArchiveStatus>();
        for (ServerStatus server : servers) {
            statuses.put(
                    server.name(),
                    JsonMapper.shared()
                            .treeToValue(
                                    reader.call(server, "GET", ArchiveRoutes.STATUS, ""),
                                    ArchiveStatus.class));
        }
        return statuses;
    }

    private static String text(Optional<Instant> time) {
        return time.map(one -> one.truncatedTo(ChronoUnit.SECONDS).toString()).orElse("-");
    }

    private void print(ReportFormat output, Object document, String text) {
        if (output.isJson()) {
            output.print(spec.commandLine().getOut(), document);
        } else {
            print(text);
        }
    }

    private void print(String text) {
        spec.commandLine().getOut().print(text);
        spec.commandLine().getOut().flush();
    }
}
