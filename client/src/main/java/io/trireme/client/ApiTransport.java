package io.trireme.client;

/**
 * Sends calls to an API server, over the network or in process. Thread-safe; calls block and are
 * interruptible.
 *
 * <p>A transport never retries a write that may have been applied. It may retry reads, and calls
 * that certainly had no effect, such as after a refused connection.
 */
public interface ApiTransport extends AutoCloseable {
    /**
     * Sends one call and reads the whole response, whatever its status.
     *
     * @throws ApiUnreachableException if no response arrives
     */
    ApiResponse call(ApiCall call) throws InterruptedException;

    /**
     * Sends one call and returns as soon as the response headers arrive.
     *
     * @throws ApiUnreachableException if no response arrives
     */
    ApiStream stream(ApiCall call) throws InterruptedException;

    /** Aborts the calls in flight; idempotent. */
    @Override
    void close();
}
