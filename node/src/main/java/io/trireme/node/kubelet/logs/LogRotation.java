package io.trireme.node.kubelet.logs;

import io.trireme.common.io.Durable;
import io.trireme.node.cri.CriException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPOutputStream;

/**
 * The rotation of one log file, with the kubelet's names, which log collectors expect: {@code
 * 0.log}, {@code 0.log.20060102-150405}, and older files with {@code .gz}. The newest rotated file
 * stays uncompressed, since the runtime and collectors may still be using it. The next run repairs
 * a crash at any step.
 */
record LogRotation(long fileBytesMax, int filesMax) {
    private static final DateTimeFormatter SUFFIX =
            DateTimeFormatter.ofPattern("'.'uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String COMPRESSED = ".gz";
    private static final String TEMPORARY = ".tmp";

    /** The call that makes the runtime create the log file and write to it from then on. */
    @FunctionalInterface
    interface Reopen {
        void run() throws InterruptedException;
    }

    void rotateIfFull(Path log, Instant now, Reopen reopen)
            throws IOException, InterruptedException {
        if (Files.notExists(log)) {
            reopen.run();
            return;
        }
        var rotated = log.resolveSibling(log.getFileName() + SUFFIX.format(now));
        if (Files.size(log) < fileBytesMax || Files.exists(rotated)) {
            return;
        }
        var older = rotatedFiles(log);
        int excess = Math.max(0, older.size() - (filesMax - 2));
        for (Path file : older.subList(0, excess)) {
            Files.delete(file);
        }
        Files.move(log, rotated);
        try {
            reopen.run();
        } catch (CriException e) {
            // The runtime still writes to the renamed file, where no reader would find it.
            if (Files.notExists(log)) {
                Files.move(rotated, log);
            }
            throw e;
        }
        // Last, because it needs disk space, and a full disk must not prevent the steps above.
        for (Path file : older.subList(excess, older.size())) {
            if (!file.toString().endsWith(COMPRESSED)) {
                compress(file);
            }
        }
    }

    /** Lists the rotated files, oldest first, and deletes what an unfinished compression left. */
    private static List<Path> rotatedFiles(Path log) throws IOException {
        String prefix = log.getFileName() + ".";
        List<Path> all;
        try (var siblings = Files.list(log.getParent())) {
            all =
                    siblings.filter(file -> file.getFileName().toString().startsWith(prefix))
                            .sorted()
                            .toList();
        }
        var rotated = new ArrayList<Path>();
        for (Path file : all) {
            if (file.toString().endsWith(TEMPORARY) || all.contains(Path.of(file + COMPRESSED))) {
                Files.delete(file);
            } else {
                rotated.add(file);
            }
        }
        return rotated;
    }

    private static void compress(Path file) throws IOException {
        var temporary = Path.of(file + TEMPORARY);
        try (var target = Files.newOutputStream(temporary)) {
            Files.setPosixFilePermissions(temporary, Files.getPosixFilePermissions(file));
            try (var gzip = new GZIPOutputStream(target, 16 * 1024)) {
                Files.copy(file, gzip);
            }
        }
        Durable.replace(temporary, Path.of(file + COMPRESSED));
        Files.delete(file);
    }
}
