package io.trireme.machine.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * One file of a support bundle.
 *
 * @param name its path in the archive
 */
public record BundleItem(String name, Source source) {
    /** The time for one request or program. */
    public static final Duration TIMEOUT = Duration.ofSeconds(15);

    static final int BYTES_MAX = 4 << 20;

    private static final String OMITTED = "[earlier lines omitted]\n";
    private static final int LOG_BYTES_MAX = BYTES_MAX - OMITTED.length();

    /** A reader of the item's text. It is interrupted at the bundle's deadline. */
    @FunctionalInterface
    public interface Source {
        String read() throws IOException, InterruptedException;
    }

    /** A file, or the last lines of one that is too large. */
    public static BundleItem ofLog(String name, Path file) {
        return new BundleItem(name, () -> tail(file));
    }

    /** A configuration file without its comments, in which people keep notes of any kind. */
    public static BundleItem ofSettings(String name, Path file) {
        return new BundleItem(name, () -> tail(file).replaceAll("(?m)(^|\\h)#.*", ""));
    }

    /** The output of a program. */
    public static BundleItem ofCommand(String name, List<String> command) {
        return new BundleItem(name, () -> run(command));
    }

    /** The last entries, in order of time, of a log that a program prints newest first. */
    public static BundleItem ofReversedLog(String name, List<String> command) {
        return new BundleItem(name, () -> oldestFirst(run(command)));
    }

    /** The further lines of an entry are indented. Redaction needs the original order. */
    static String oldestFirst(String log) {
        byte[] bytes = log.getBytes(UTF_8);
        String kept = log;
        if (bytes.length > LOG_BYTES_MAX) {
            kept = new String(bytes, 0, LOG_BYTES_MAX, UTF_8);
            kept = kept.substring(0, kept.lastIndexOf('\n') + 1) + OMITTED;
        }
        return String.join("\n", List.of(kept.split("\n(?! )")).reversed()) + "\n";
    }

    /** Runs a program. Its exit code is a failure only if it has printed no result. */
    public static String run(List<String> command) throws InterruptedException {
        return run(command, TIMEOUT);
    }

    static String run(List<String> command, Duration timeout) throws InterruptedException {
        var result = new Commands(List.of(), Map.of(), BYTES_MAX + 1).execute(command, "", timeout);
        if (result.exitCode() != 0 && result.stdout().isEmpty()) {
            throw Commands.failure(command, result);
        }
        return result.stdout() + result.stderr();
    }

    private static String tail(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            long skipped = Math.max(0, Files.size(file) - LOG_BYTES_MAX);
            in.skipNBytes(skipped);
            String text = new String(in.readNBytes(LOG_BYTES_MAX), UTF_8);
            // Drop the partial line: half a credential would not be recognized.
            return skipped == 0 ? text : text.replaceFirst("[^\n]*\n?", OMITTED);
        }
    }
}
