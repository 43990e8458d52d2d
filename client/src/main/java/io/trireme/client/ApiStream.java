package io.trireme.client;

import io.trireme.api.codec.WatchItem;

import java.util.Optional;
import java.util.SortedMap;

/** A long-running response that is streamed as lines, such as a watch. One thread reads it. */
public interface ApiStream extends AutoCloseable {
    int status();

    SortedMap<String, String> headers();

    /**
     * Waits for the next line, without its line feed.
     *
     * @return empty if the server ended the response or this stream was closed
     * @throws ApiUnreachableException if the connection fails, or the transport's idle timeout or
     *     line length limit is exceeded
     */
    Optional<byte[]> nextLine() throws InterruptedException;

    /** As {@link #nextLine}, for a watch. A reader uses only one of the two. */
    default Optional<WatchItem> nextItem() throws InterruptedException {
        return nextLine().map(WatchItem.Line::new);
    }

    /** Closes the response and wakes a waiting {@link #nextLine}; thread-safe and idempotent. */
    @Override
    void close();
}
