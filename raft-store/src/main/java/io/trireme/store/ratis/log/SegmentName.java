package io.trireme.store.ratis.log;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The indexes that the name of a log segment's file claims.
 *
 * @param end empty for the open segment
 */
record SegmentName(long start, Optional<Long> end) {
    private static final Pattern NAME = Pattern.compile("log_(\\d+)-(\\d+)|log_inprogress_(\\d+)");

    /** The segments in a directory, in log order. */
    static List<SegmentName> list(LogDisk disk) throws IOException {
        return disk.names().stream()
                .flatMap(file -> parse(file).stream())
                .sorted(Comparator.comparingLong(SegmentName::start))
                .toList();
    }

    private static Optional<SegmentName> parse(String file) {
        Matcher name = NAME.matcher(file);
        if (!name.matches()) {
            return Optional.empty();
        }
        Optional<Long> end = Optional.ofNullable(name.group(2)).map(Long::valueOf);
        return Optional.of(new SegmentName(Long.parseLong(name.group(end.isEmpty() ? 3 : 1)), end));
    }

    String file() {
        return end.map(last -> "log_" + start + "-" + last).orElse("log_inprogress_" + start);
    }

    SegmentName closedAt(long last) {
        return new SegmentName(start, Optional.of(last));
    }
}
