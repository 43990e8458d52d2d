package io.trireme.apiserver;

import java.io.IOException;
import java.io.InputStream;

/** An upgraded client connection: a byte stream in both directions, with one thread for each. */
public interface UpgradedConnection extends AutoCloseable {
    /**
     * The bytes from the client. A read blocks until data arrives, and the client is throttled
     * while nothing is read. The stream ends when the client closes its side, and fails when the
     * connection breaks.
     */
    InputStream input();

    /**
     * Sends bytes, which must not be modified afterwards. It blocks for a bounded time while the
     * client reads too slowly.
     *
     * @throws IOException if the client disconnected or is too slow, or the server is stopping
     */
    void write(byte[] bytes) throws IOException;

    /** Sends what was written so far. */
    void flush();

    /**
     * Runs an action once, on its own virtual thread, when the client disconnects or the server
     * stops, or immediately if that has happened.
     */
    void onClose(Runnable action);

    /** Whether the client has disconnected. What it sent before can still be read. */
    boolean isClientGone();

    /** Closes both directions. Pending writes are still sent. */
    @Override
    void close();
}
