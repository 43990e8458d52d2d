package io.trireme.protection.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.common.io.Durable;
import io.trireme.config.ServerConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * One server's backups in a directory that others may share. A file's name holds the server's name,
 * a hash of the cluster id and the time; files with other names are never touched.
 */
public final class BackupDirectory {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);
    private static final Pattern NAME = Pattern.compile("(trireme-.+-)(\\d{8}T\\d{6}Z)\\.backup");
    private static final Pattern UNFINISHED =
            Pattern.compile("(.+\\.backup)(\\.secrets)?\\.\\d+\\.part");

    private final Path directory;
    private final String cluster;
    private final String server;
    private final String prefix;

    /** A scheduled backup of any server. */
    public record Entry(Path file, Instant time) {}

    public BackupDirectory(ServerConfig config) {
        // Ids that people write differ in any part, often only at the end.
        this.cluster =
                UUID.nameUUIDFromBytes(config.clusterId().getBytes(UTF_8))
                        .toString()
                        .substring(0, 8);
        this.directory = config.backups().directory();
        this.server = "trireme-" + config.name() + "-";
        this.prefix = server + cluster + "-";
    }

    /** The directory of this server's archive. */
    public Path archive() {
        return directory.resolve(prefix + "archive");
    }

    Path file(Instant time) {
        return directory.resolve(prefix + TIME.format(time) + ".backup");
    }

    /** The file with the store's position at this server's last backup. */
    Path position() {
        return directory.resolve(prefix + "position");
    }

    /** The file with the revision of the last purge that this server's backups have had. */
    Path purgeMark() {
        return directory.resolve(prefix + "purged");
    }

    /** This server's backups of abandoned histories and of earlier clusters, which never expire. */
    List<Path> former() throws IOException {
        var anyCluster =
                Pattern.compile(
                        Pattern.quote(server) + "[0-9a-f]{8}-(abandoned-)?\\d{8}T\\d{6}Z\\.backup");
        return all().stream()
                .filter(entry -> !isOwn(entry))
                .map(Entry::file)
                .filter(file -> anyCluster.matcher(file.getFileName().toString()).matches())
                .toList();
    }

    /** Whether this server has backed up or archived its cluster here. */
    public boolean hasOwnFiles() throws IOException {
        return !own().isEmpty() || !files(archive()).isEmpty();
    }

    /** Gives a backup a name that is listed but never deleted. It has its secrets at every step. */
    Path abandon(Entry backup) throws IOException {
        Path kept =
                directory.resolve(prefix + "abandoned-" + TIME.format(backup.time()) + ".backup");
        Path secrets = RestorePoint.secretsFile(backup.file());
        if (Files.exists(secrets)) {
            Durable.sync(
                    Files.copy(
                            secrets,
                            RestorePoint.secretsFile(kept),
                            StandardCopyOption.REPLACE_EXISTING));
        }
        Durable.replace(backup.file(), kept);
        Files.deleteIfExists(secrets);
        return kept;
    }

    /** The scheduled backups of all servers and clusters, the oldest first. */
    public List<Entry> all() throws IOException {
        return files(directory).stream()
                .flatMap(file -> parse(file).stream())
                .sorted(Comparator.comparing(Entry::time).thenComparing(Entry::file))
                .toList();
    }

    /** This server's backups, the oldest first. */
    List<Entry> own() throws IOException {
        return all().stream().filter(this::isOwn).toList();
    }

    private boolean isOwn(Entry entry) {
        return entry.file().equals(file(entry.time()));
    }

    private static Optional<Entry> parse(Path file) {
        var name = NAME.matcher(file.getFileName().toString());
        try {
            return name.matches()
                    ? Optional.of(new Entry(file, TIME.parse(name.group(2), Instant::from)))
                    : Optional.empty();
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /**
     * Deletes the oldest backups, but never the one just verified, whatever the clock has done. If
     * that one has no sealed secrets, the last backup that has them stays too.
     */
    void retain(int count, Path verified) throws IOException {
        var others =
                own().stream().map(Entry::file).filter(file -> !file.equals(verified)).toList();
        var expired = new ArrayList<>(others.subList(0, Math.max(0, others.size() - (count - 1))));
        if (!isSealed(verified)) {
            others.reversed().stream()
                    .filter(BackupDirectory::isSealed)
                    .findFirst()
                    .ifPresent(expired::remove);
        }
        for (Path file : expired) {
            Files.deleteIfExists(RestorePoint.secretsFile(file));
            Files.deleteIfExists(file);
        }
    }

    /** Deletes this server's backups after a failed installation, unless one is from before it. */
    public void deleteIfAllSince(Instant start) throws IOException {
        List<Entry> own = own();
        if (!own.isEmpty() && !own.getFirst().time().isBefore(start)) {
            deleteOwn();
        }
    }

    /** Deletes this server's scheduled backups. The server must be stopped. */
    public void deleteOwn() throws IOException {
        for (Entry backup : own()) {
            Files.deleteIfExists(RestorePoint.secretsFile(backup.file()));
            Files.deleteIfExists(backup.file());
        }
        Files.deleteIfExists(position());
        Files.deleteIfExists(purgeMark());
        deleteUnfinished();
    }

    /** Whether a file has the name of another server's scheduled backup of this cluster. */
    public boolean isOfOtherServer(Path backup) {
        var name = NAME.matcher(backup.getFileName().toString());
        return name.matches()
                && name.group(1).endsWith("-" + cluster + "-")
                && !name.group(1).equals(prefix);
    }

    private static boolean isSealed(Path backup) {
        return Files.exists(RestorePoint.secretsFile(backup));
    }

    /** Deletes what this server was writing when it was killed. */
    void deleteUnfinished() throws IOException {
        for (Path file : files(directory)) {
            var name = UNFINISHED.matcher(file.getFileName().toString());
            if (name.matches()
                    && parse(directory.resolve(name.group(1))).filter(this::isOwn).isPresent()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (var files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
