package io.trireme.node.kubelet.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The end of a container's log as text, for termination messages. */
public final class ContainerLogs {
    private ContainerLogs() {}

    /**
     * The last bytes of the last lines of both streams. If the log cannot be read, the text says
     * so, as in Kubernetes.
     */
    public static String tail(Path log, int linesMax, int bytesMax) {
        var kept = ByteBuffer.allocate(bytesMax);
        try (var reader = LogReader.openNow(log, LogOptions.tail(linesMax))) {
            reader.copyTo(bytes -> keepLast(kept, bytes));
        } catch (IOException e) {
            return "Error on reading termination message from logs: " + describe(log, e);
        }
        byte[] bytes = kept.array();
        int start = 0;
        while (start < kept.position() && (bytes[start] & 0xc0) == 0x80) {
            start++; // The rest of a character that the limit cut.
        }
        return new String(bytes, start, kept.position() - start, UTF_8);
    }

    private static void keepLast(ByteBuffer kept, byte[] bytes) {
        int length = Math.min(bytes.length, kept.capacity());
        int dropped = Math.max(0, length - kept.remaining());
        kept.flip().position(dropped).compact().put(bytes, bytes.length - length, length);
    }

    /** The message for a log that cannot be read. */
    public static String describe(Path log, IOException failure) {
        String cause =
                failure instanceof NoSuchFileException
                        ? "no such file or directory"
                        : failure.toString();
        return "failed to open log file \"" + log + "\": " + cause;
    }
}
