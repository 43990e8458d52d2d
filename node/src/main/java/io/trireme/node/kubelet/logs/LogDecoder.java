package io.trireme.node.kubelet.logs;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * A pure converter from the bytes of a log file to what the container wrote. The bytes may be cut
 * anywhere. Lines that are not records are skipped, as in Kubernetes.
 */
final class LogDecoder {
    private static final DateTimeFormatter TIMESTAMP =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSSXXX' '", Locale.ROOT);

    private enum State {
        HEADER,
        FULL_CONTENT,
        PARTIAL_CONTENT,
        SKIPPING
    }

    private final LogOptions options;
    private final byte[] header = new byte[RecordHeader.BYTES_MAX];
    private int headerLength;
    private int headerSpaces;
    private State state = State.HEADER;
    private boolean atLineStart = true;
    private long bytesLeft;

    LogDecoder(LogOptions options) {
        this.options = options;
        this.bytesLeft = options.limitBytes().orElse(Long.MAX_VALUE);
    }

    boolean limitReached() {
        return bytesLeft == 0;
    }

    /** Returns the output for the next bytes of the file. */
    byte[] decode(byte[] bytes, int length) {
        var output = new ByteArrayOutputStream(length);
        int at = 0;
        while (at < length && !limitReached()) {
            if (state == State.HEADER) {
                readHeader(bytes[at++], output);
            } else {
                at = readContent(bytes, at, length, output);
            }
        }
        return output.toByteArray();
    }

    private void readHeader(byte next, ByteArrayOutputStream output) {
        header[headerLength++] = next;
        if (next == '\n') {
            expectHeader();
        } else if ((next == ' ' && ++headerSpaces == 3) || headerLength == header.length) {
            state =
                    RecordHeader.parse(header, 0, headerLength)
                            .filter(parsed -> options.streams().contains(parsed.stream()))
                            .map(parsed -> beginRecord(parsed, output))
                            .orElse(State.SKIPPING);
        }
    }

    private State beginRecord(RecordHeader parsed, ByteArrayOutputStream output) {
        if (options.timestamps() || options.since().isPresent()) {
            var time = parsed.findTime();
            if (time.isEmpty()
                    || time.get().toInstant().isBefore(options.since().orElse(Instant.MIN))) {
                return State.SKIPPING;
            }
            if (options.timestamps() && atLineStart) {
                byte[] prefix = TIMESTAMP.format(time.get()).getBytes(US_ASCII);
                emit(prefix, 0, prefix.length, output);
            }
        }
        atLineStart = !parsed.partial();
        return parsed.partial() ? State.PARTIAL_CONTENT : State.FULL_CONTENT;
    }

    /** Reads to the end of the record or of the bytes, and returns the position after that. */
    private int readContent(byte[] bytes, int from, int length, ByteArrayOutputStream output) {
        int newline = from;
        while (newline < length && bytes[newline] != '\n') {
            newline++;
        }
        int end = Math.min(newline + 1, length);
        if (state != State.SKIPPING) {
            emit(bytes, from, state == State.FULL_CONTENT ? end : newline, output);
        }
        if (newline < length) {
            expectHeader();
        }
        return end;
    }

    private void expectHeader() {
        state = State.HEADER;
        headerLength = 0;
        headerSpaces = 0;
    }

    private void emit(byte[] bytes, int from, int to, ByteArrayOutputStream output) {
        int length = (int) Math.min(to - from, bytesLeft);
        output.write(bytes, from, length);
        bytesLeft -= length;
    }
}
