package io.trireme.config;

import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Sizes, durations and paths as people write them in configuration files and options. */
public final class Values {
    /** A lower-case m or g is rejected: it means 2^20 to Java and one thousandth to Kubernetes. */
    private static final Pattern SIZE =
            Pattern.compile(
                    "(?<number>[0-9]{1,18}(\\.[0-9]{1,9})?) ?((?<prefix>[kKMGT])(?<binary>i)?)?B?");

    private static final Pattern DURATION_PART =
            Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?)(ms|s|m|h)");

    private Values() {}

    /**
     * Bytes such as {@code 4096}, {@code 2Gi} or {@code 2GiB} (2^31), {@code 2G} or {@code 2GB}
     * (2·10^9).
     */
    static Optional<BigDecimal> findBytes(String text) {
        var size = SIZE.matcher(text);
        if (!size.matches()) {
            return Optional.empty();
        }
        String prefix = size.group("prefix");
        int power =
                prefix == null ? 0 : 1 + "KMGT".indexOf(Character.toUpperCase(prefix.charAt(0)));
        var unit = BigDecimal.valueOf(size.group("binary") == null ? 1000 : 1024).pow(power);
        return Optional.of(new BigDecimal(size.group("number")).multiply(unit));
    }

    /**
     * A duration in Go's form, such as {@code 500ms}, {@code 1m30s} or {@code 1.5h}; not negative.
     */
    public static Optional<Duration> findDuration(String text) {
        if (!text.matches("(" + DURATION_PART.pattern() + "){1,4}")) {
            return Optional.empty();
        }
        // Summed in milliseconds: nanoseconds would overflow before a key's own limit is checked.
        var millis = BigDecimal.ZERO;
        for (var part = DURATION_PART.matcher(text); part.find(); ) {
            long unit =
                    switch (part.group(2)) {
                        case "ms" -> 1;
                        case "s" -> 1_000;
                        case "m" -> 60_000;
                        default -> 3_600_000;
                    };
            millis = millis.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
        }
        return Optional.of(Duration.ofMillis(millis.longValue()));
    }

    /** A path in which a leading {@code ~} is the home directory. */
    public static Path path(String text) {
        String home = System.getenv().getOrDefault("HOME", "");
        return path(
                text,
                Path.of(home.isEmpty() ? System.getProperty("user.home") : home),
                Path.of(""));
    }

    static Path path(String text, Path home, Path workingDirectory) {
        Path literal = Path.of(text);
        // Release 0.1.0 created a directory named ~, and a server must still find its data there.
        if (!literal.startsWith("~") || Files.exists(workingDirectory.resolve(literal))) {
            return literal;
        }
        return home.resolve(Path.of("~").relativize(literal));
    }
}
