package io.trireme.apiserver;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;

/** The destination of a streamed body. One thread writes; any thread may call {@link #isOpen}. */
public interface BodySink {
    /**
     * Writes bytes, which must not be modified afterwards. It blocks for a bounded time while the
     * client reads too slowly.
     *
     * @throws IOException if the client disconnected or is too slow, or the server is draining
     */
    void write(byte[] chunk) throws IOException;

    /**
     * Like {@link #write(byte[])}, for the first bytes of a buffer that the caller reuses.
     *
     * @throws IOException if the client disconnected or is too slow, or the server is draining
     */
    default void write(byte[] buffer, int length) throws IOException {
        write(Arrays.copyOf(buffer, length));
    }

    /** Writes and sends all of a stream, in pieces of 64 KiB. */
    default void transferFrom(InputStream in) throws IOException {
        int size = 64 << 10;
        for (byte[] chunk = in.readNBytes(size); chunk.length > 0; chunk = in.readNBytes(size)) {
            write(chunk);
            flush();
        }
    }

    /** Sends what was written so far. A watch flushes after each batch of events. */
    void flush() throws IOException;

    /**
     * Lets the connection's event loop write and flush what a source yields, while the calling
     * thread sleeps. It returns when the source needs this thread, the client has caught up after
     * reading too slowly, or the time is over. The source is never polled after it has returned or
     * thrown. The caller must have flushed.
     *
     * @return false, at once, if this sink has no event loop
     * @throws IOException if the client is too slow, or a write failed
     */
    default boolean relay(BodySource source, Duration limit)
            throws IOException, InterruptedException {
        return false;
    }

    /** False once the client is gone or the server drains. */
    boolean isOpen();

    /**
     * Runs an action once when the sink closes, or immediately if it is closed; never after the
     * whole body was written. The action has its own virtual thread and may block. A watch that
     * waits for events uses it to detect that its client is gone.
     */
    void onClose(Runnable action);
}
