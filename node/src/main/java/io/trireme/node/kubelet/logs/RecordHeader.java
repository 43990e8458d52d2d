package io.trireme.node.kubelet.logs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * The first three fields of a log record.
 *
 * @param timestamp unparsed, since most readers do not need it
 * @param partial whether the next record of the stream continues the line
 */
record RecordHeader(String timestamp, LogStream stream, boolean partial) {
    /** A line whose third space comes later than this is not a record. */
    static final int BYTES_MAX = 128;

    /** Parses the header at the start of the bytes; empty if there is none. */
    static Optional<RecordHeader> parse(byte[] bytes, int from, int to) {
        int[] spaces = new int[3];
        int found = 0;
        for (int i = from;
                i < Math.min(to, from + BYTES_MAX) && found < 3 && bytes[i] != '\n';
                i++) {
            if (bytes[i] == ' ') {
                spaces[found++] = i;
            }
        }
        if (found < 3) {
            return Optional.empty();
        }
        String timestamp = text(bytes, from, spaces[0]);
        String tags = text(bytes, spaces[1] + 1, spaces[2]);
        boolean partial = tags.equals("P") || tags.startsWith("P:");
        return switch (text(bytes, spaces[0] + 1, spaces[1])) {
            case "stdout" -> Optional.of(new RecordHeader(timestamp, LogStream.STDOUT, partial));
            case "stderr" -> Optional.of(new RecordHeader(timestamp, LogStream.STDERR, partial));
            default -> Optional.empty();
        };
    }

    private static String text(byte[] bytes, int from, int to) {
        return new String(bytes, from, to - from, ISO_8859_1);
    }

    Optional<OffsetDateTime> findTime() {
        try {
            return Optional.of(OffsetDateTime.parse(timestamp));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}
