package io.trireme.node.kubelet.logs;

import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The part of a log that is wanted, and its form.
 *
 * @param tailLines the number of lines at the end; a line that the runtime split is one line
 * @param since records before this time are skipped
 * @param timestamps whether each line begins with its time
 * @param limitBytes of the output, timestamps included
 */
public record LogOptions(
        Set<LogStream> streams,
        OptionalLong tailLines,
        Optional<Instant> since,
        boolean timestamps,
        OptionalLong limitBytes) {
    public LogOptions {
        streams = Set.copyOf(streams);
    }

    /** The last lines of both streams. */
    public static LogOptions tail(long lines) {
        return new LogOptions(
                EnumSet.allOf(LogStream.class),
                OptionalLong.of(lines),
                Optional.empty(),
                false,
                OptionalLong.empty());
    }
}
