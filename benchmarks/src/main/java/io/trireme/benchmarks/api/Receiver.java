package io.trireme.benchmarks.api;

import io.netty.buffer.ByteBuf;

import java.time.Duration;
import java.util.Optional;

/** Takes one answer as it comes. */
@FunctionalInterface
interface Receiver {
    /** A part of the body, to be read at once. */
    default void part(ByteBuf bytes) {}

    /** The time after which the client resets the stream, which ends it with status 0. */
    default Optional<Duration> deadline() {
        return Optional.empty();
    }

    /** The seconds of a {@code Retry-After} header. */
    default void retryAfter(int seconds) {}

    /**
     * The answer has ended.
     *
     * @param status of HTTP; 0 if the connection was lost before the end
     */
    void ended(int status);
}
