package io.trireme.chaostests.controllers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A write that a leader made under the fence of its term, as the API server that took it logs at
 * level DEBUG.
 *
 * @param lease namespace and name
 */
public record FencedWrite(String lease, long token, long revision, String key) {
    private static final Pattern LINE =
            Pattern.compile(
                    ".* a leader wrote lease=\"([^\"]+)\" token=\"(\\d+)\" revision=\"(\\d+)\""
                            + " key=\"([^\"]+)\"");

    static Optional<FencedWrite> parse(String line) {
        var match = LINE.matcher(line);
        return match.matches()
                ? Optional.of(
                        new FencedWrite(
                                match.group(1),
                                Long.parseLong(match.group(2)),
                                Long.parseLong(match.group(3)),
                                match.group(4)))
                : Optional.empty();
    }

    /** All that the logs of a folder still tell of. */
    public static List<FencedWrite> read(Path logs) throws IOException {
        var writes = new ArrayList<FencedWrite>();
        try (var files = Files.list(logs)) {
            for (Path file : files.toList()) {
                try (var lines = Files.lines(file)) {
                    lines.flatMap(line -> parse(line).stream()).forEach(writes::add);
                }
            }
        }
        return writes;
    }
}
