package io.trireme.apiserver.audit;

import io.trireme.common.io.Durable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.text.ParsePosition;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/**
 * The rotated files of an audit log. They are named as kube-apiserver names them: {@code audit.log}
 * becomes {@code audit-2030-01-02T15-04-05.000.log}.
 */
final class RotatedLogs {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS").withZone(ZoneOffset.UTC);
    private static final String TIME_PATTERN = "\\d{4}-\\d\\d-\\d\\dT\\d\\d-\\d\\d-\\d\\d\\.\\d{3}";

    private final AuditConfig.Log config;
    private final InstantSource clock;
    private final Path file;
    private final String prefix;
    private final String extension;

    RotatedLogs(AuditConfig.Log config, InstantSource clock) {
        this.config = config;
        this.clock = clock;
        this.file = config.path().toAbsolutePath();
        String name = String.valueOf(file.getFileName());
        int dot = name.lastIndexOf('.') < 0 ? name.length() : name.lastIndexOf('.');
        this.prefix = name.substring(0, dot) + "-";
        this.extension = name.substring(dot);
    }

    /** Moves the current file aside and deletes the files that exceed the limits. */
    void rotate() throws IOException {
        var now = clock.instant();
        // Names must sort by age, also within one millisecond or after the clock was set back.
        var time =
                list().stream()
                        .findFirst()
                        .map(newest -> timeOf(newest).plusMillis(1))
                        .filter(now::isBefore)
                        .orElse(now);
        Files.move(file, named(time, ""));
        prune(now);
        if (config.compress() && Files.exists(named(time, ""))) {
            compress(named(time, ""), named(time, ".gz"));
        }
    }

    private Path named(Instant time, String suffix) {
        return file.resolveSibling(prefix + TIME.format(time) + extension + suffix);
    }

    private Instant timeOf(Path rotated) {
        var position = new ParsePosition(prefix.length());
        return Instant.from(TIME.parse(rotated.getFileName().toString(), position));
    }

    private void prune(Instant now) throws IOException {
        var newestFirst = list();
        Path oldestKept = named(now.minus(config.ageMax()), "");
        for (int i = 0; i < newestFirst.size(); i++) {
            boolean tooMany = config.backupsMax() > 0 && i >= config.backupsMax();
            boolean tooOld =
                    config.ageMax().isPositive() && newestFirst.get(i).compareTo(oldestKept) < 0;
            if (tooMany || tooOld) {
                Files.deleteIfExists(newestFirst.get(i));
            }
        }
    }

    private List<Path> list() throws IOException {
        var name =
                Pattern.compile(
                        Pattern.quote(prefix)
                                + TIME_PATTERN
                                + Pattern.quote(extension)
                                + "(\\.gz)?");
        try (var files = Files.list(file.getParent())) {
            return files.filter(one -> name.matcher(one.getFileName().toString()).matches())
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    private static void compress(Path plain, Path compressed) throws IOException {
        Files.createFile(
                compressed,
                PosixFilePermissions.asFileAttribute(Files.getPosixFilePermissions(plain)));
        try (var out = new GZIPOutputStream(Files.newOutputStream(compressed), 64 << 10)) {
            Files.copy(plain, out);
        } catch (IOException e) {
            Files.deleteIfExists(compressed);
            throw e;
        }
        Durable.sync(compressed);
        Durable.sync(compressed.toAbsolutePath().getParent());
        Files.delete(plain);
    }
}
