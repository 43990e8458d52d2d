package io.trireme.deploy.command.backup;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.protection.archive.ArchiveSource;
import io.trireme.protection.archive.DamagedFileException;
import io.trireme.protection.archive.Replay;
import io.trireme.protection.archive.RestoreTarget;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.backup.BackupFileException;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The options that pick a moment of an archive, for every command that restores. */
public final class RestoreSource {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "restore an archive to this time: RFC 3339, a local time, or like \"10m ago\" (default: its newest change)")
    private Optional<String> time = Optional.empty();

    @Option(
            names = "--to-revision",
            paramLabel = "N",
            description = "restore an archive to this revision")
    private Optional<Long> revision = Optional.empty();

    @Option(
            names = "--work",
            paramLabel = "DIR",
            description =
                    "where to assemble the backup from an archive; needs the store's size free (default: /var/tmp, or the temporary directory)")
    private Optional<Path> work = Optional.empty();

    @Option(
            names = "--drill",
            description =
                    "restore a copy that can run beside the original: leave out archive-url, the virtual IP, the load balancer pool, the webhook settings and the Nodes")
    private boolean drill;

    /** A relative time is resolved once. */
    private Optional<Instant> asked = Optional.empty();

    /** A restore; returns the exit code. */
    public interface Work<E extends Exception> {
        int run(RestorePoint point) throws IOException, E;
    }

    public boolean isDrill() {
        return drill;
    }

    public boolean hasPoint() {
        return time.isPresent() || revision.isPresent();
    }

    /** The time of the restored objects, unless they are an archive's newest. */
    public Optional<Instant> findMoment(String from, RestorePoint point) {
        return Optional.of(point.summary().origin().createdAt())
                .map(last -> asked.orElse(last))
                .filter(_ -> hasPoint() || !ArchiveUrl.isArchive(from));
    }

    /** Runs a restore on a backup file, or on one that is assembled from an archive. */
    public <E extends Exception> int withRestorePoint(
            String from, List<Path> keyFiles, PrintWriter out, Work<E> restore)
            throws IOException, E {
        try {
            return this.<E>read(
                    from,
                    RecoveryKeys.read(keyFiles),
                    out,
                    point -> restore.run(drill ? point.asDrill() : point));
        } catch (BackupFileException | DamagedFileException e) {
            spec.commandLine().getErr().println("trireme: " + e.getMessage());
            return RestoreOptions.EXIT_DAMAGED;
        }
    }

    private <E extends Exception> int read(
            String from, RecoveryKeys keys, PrintWriter out, Work<E> restore)
            throws IOException, E {
        if (!ArchiveUrl.isArchive(from)) {
            Path backup = Path.of(from).toAbsolutePath().normalize();
            if (!Files.isRegularFile(backup)) {
                throw new ConfigException("there is no file " + backup);
            }
            if (hasPoint()) {
                throw new ConfigException(
                        "--to-time and --to-revision need an archive's directory or URL, but "
                                + backup
                                + " is a file");
            }
            return restore.run(RestorePoint.read(backup, keys));
        }
        Consumer<String> progress =
                line -> {
                    out.println(line);
                    out.flush();
                };
        RestoreTarget point = point(progress);

        try (var scratch = ScratchDirectory.create(work, spec.commandLine().getErr())) {
            RestorePoint read;
            try (var source = ArchiveSource.open(ArchiveUrl.parse(from), progress)) {
                var replay = new Replay(source, keys, scratch.path(), progress);
                Path backup = replay.to(point);
                read = RestorePoint.read(backup, keys, replay.findNewestKeyId());
            }
            return restore.run(read);
        }
    }

    private RestoreTarget point(Consumer<String> progress) {
        if (time.isPresent() && revision.isPresent()) {
            throw new ConfigException("pass --to-time or --to-revision, not both");
        }
        if (time.isEmpty()) {
            return revision.<RestoreTarget>map(RestoreTarget.AtRevision::new)
                    .orElseGet(RestoreTarget.Latest::new);
        }
        ZoneId zone = ZoneId.systemDefault();
        var point =
                RestoreTarget.AtTime.parse(
                        time.get(),
                        InstantSource.system().instant().truncatedTo(ChronoUnit.MILLIS),
                        zone);
        asked = Optional.of(point.time());
        progress.accept(
                "--to-time is %s, which is %s in %s."
                        .formatted(
                                point.time(), point.time().atZone(zone).toLocalDateTime(), zone));
        return point;
    }
}
