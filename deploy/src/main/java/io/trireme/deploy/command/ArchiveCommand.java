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
    private static final Duration POLL = Duration.ofMillis(250);

    @Spec private CommandSpec spec;
    @Mixin private RunningCluster cluster;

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
                    "Shows what can be restored from an archive. It needs no cluster and no key.",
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
        var rows = new ArrayList<>(List.of(List.of("FROM", "UNTIL", "REVISIONS", "ARCHIVE")));
        stretches.forEach(
                one ->
                        rows.add(
                                List.of(
                                        one.firstTime().toString(),
                                        one.lastTime().toString(),
                                        one.firstRevision() + "-" + one.lastRevision(),
                                        one.url())));
        print(output, Map.of("stretches", stretches), StatusTable.table(rows));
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
            @Option(
                            names = "--wait",
                            paramLabel = "DURATION",
                            defaultValue = "10m",
                            converter = TimeoutOption.Converter.class,
                            description =
                                    "how long to wait for the purge (default: ${DEFAULT-VALUE})")
                    Duration wait,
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
    static String purgeAndWait(StatusReader reader, Duration limit)
            throws IOException, InterruptedException {
        long revision =
                reader.call(responding(reader).getFirst(), "POST", ArchiveRoutes.PURGE, "")
                        .required("revision")
                        .asLong();
        long start = System.nanoTime();
        while (true) {
            SortedMap<String, ArchiveStatus> servers = read(reader, responding(reader));
            var pending =
                    servers.keySet().stream()
                            .filter(name -> !servers.get(name).hasPurged(revision))
                            .toList();
            if (pending.isEmpty()) {
                return "Purged the archive before revision %d on %s. A server that is down purges when it returns. Scheduled backups are not changed."
                        .formatted(revision, String.join(", ", servers.keySet()));
            }
            if (System.nanoTime() - start > limit.toNanos()) {
                throw new IOException(
                        "the purge has not finished on %s; the servers continue it, see trireme archive status"
                                .formatted(String.join(", ", pending)));
            }
            Thread.sleep(POLL);
        }
    }

    /** The servers that respond and know the archive, the ready ones first. */
    private static List<ServerStatus> responding(StatusReader reader)
            throws IOException, InterruptedException {
        var servers =
                reader.read().servers().stream()
                        .filter(
                                server ->
                                        server.versions()
                                                .filter(
                                                        own ->
                                                                own.server()
                                                                        >= ClusterVersion.ARCHIVE
                                                                                .value())
                                                .isPresent())
                        .sorted((one, other) -> Boolean.compare(other.ready(), one.ready()))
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
