package io.trireme.store.ratis.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A log segment's file, and the indexes that its name claims.
 *
 * @param end empty for the open segment
 */
record SegmentName(Path file, long start, Optional<Long> end) {
    private static final Pattern NAME = Pattern.compile("log_(\\d+)-(\\d+)|log_inprogress_(\\d+)");

    /** The segments in a directory, in log order. */
    static List<SegmentName> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.flatMap(file -> parse(file).stream())
                    .sorted(Comparator.comparingLong(SegmentName::start))
                    .toList();
        }
    }

    private static Optional<SegmentName> parse(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (!name.matches()) {
            return Optional.empty();
        }
        Optional<Long> end = Optional.ofNullable(name.group(2)).map(Long::valueOf);
        return Optional.of(
                new SegmentName(file, Long.parseLong(name.group(end.isEmpty() ? 3 : 1)), end));
    }

    Path closedAt(long last) {
        return file.resolveSibling("log_" + start + "-" + last);
    }
}
