package io.trireme.client;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Optional;

/** Splits chunks of bytes into lines, for the streams of transports. Not thread-safe. */
public final class LineSplitter {
    private byte[] piece = {};
    private int position;

    /** The start of an incomplete line. */
    private ByteArrayOutputStream begun = new ByteArrayOutputStream();

    /**
     * Adds a chunk. Call it only after {@link #next} has returned all earlier lines.
     *
     * @param bytes not modified
     */
    public void add(byte[] bytes) {
        piece = bytes;
        position = 0;
    }

    /** The next line without its line feed; empty if more bytes are needed. */
    public Optional<byte[]> next() {
        int end = position;
        while (end < piece.length && piece[end] != '\n') {
            end++;
        }
        int start = position;
        position = Math.min(end + 1, piece.length);
        if (end < piece.length && begun.size() == 0) {
            return Optional.of(Arrays.copyOfRange(piece, start, end));
        }
        begun.write(piece, start, end - start);
        return end < piece.length ? Optional.of(takeBegun()) : Optional.empty();
    }

    /** The length of the incomplete line. */
    public int begunBytes() {
        return begun.size();
    }

    /** The bytes after the last line feed, at the end of the input; empty if there are none. */
    public Optional<byte[]> last() {
        return begun.size() == 0 ? Optional.empty() : Optional.of(takeBegun());
    }

    private byte[] takeBegun() {
        byte[] line = begun.toByteArray();
        // A reset would keep the largest line's buffer for as long as the watch lasts.
        begun = new ByteArrayOutputStream();
        return line;
    }
}
