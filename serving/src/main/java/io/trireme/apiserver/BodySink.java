package io.trireme.apiserver;

import java.io.IOException;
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

    /** Sends what was written so far. A watch flushes after each batch of events. */
    void flush() throws IOException;

    /** False once the client is gone or the server drains. */
    boolean isOpen();

    /**
     * Runs an action once when the sink closes, or immediately if it is closed; never after the
     * whole body was written. The action has its own virtual thread and may block. A watch that
     * waits for events uses it to detect that its client is gone.
     */
    void onClose(Runnable action);
}
