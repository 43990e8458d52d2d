package io.trireme.apiserver;

import java.io.IOException;

/** Produces a response body. */
@FunctionalInterface
public interface BodyWriter {
    /**
     * Writes the whole body. It is called once, on the request's own virtual thread, and may block.
     * If it throws, the response is aborted, so that the client sees that it is incomplete.
     *
     * @throws IOException from the sink, if the client disconnected or the server is draining
     */
    void writeTo(BodySink sink) throws IOException, InterruptedException;

    /** Called instead of {@link #writeTo} when the client cannot be sent the body. */
    default void abandon() {}
}
