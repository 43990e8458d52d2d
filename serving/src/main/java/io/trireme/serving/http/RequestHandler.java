package io.trireme.serving.http;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.common.overload.LoadShedder;

import java.io.IOException;
import java.util.Optional;

/** What the wire hands requests to; runs on the request's own virtual thread. */
@FunctionalInterface
public interface RequestHandler {
    /** Answers every request, the failed ones too, by one call of the target. */
    void handle(ApiRequest request, Target target) throws IOException, InterruptedException;

    /**
     * Whether a request is handed over when its head is there, its body coming as a {@link
     * io.trireme.apiserver.RequestStream}. Asked on the event loop for every request, so it must
     * neither block nor take long.
     *
     * @param target path and query, as sent
     */
    default boolean takesBodyAsItComes(String target) {
        return false;
    }

    /**
     * Gives a request a place among those that may have to wait for their thread. It is called on
     * the event loop. {@link #handle} then runs under the ticket, also if that was shed, unless the
     * client is gone by then.
     *
     * @return empty if the request gets its thread at once
     */
    default Optional<Place> enter(ApiRequest request) {
        return Optional.empty();
    }

    /**
     * A request's place.
     *
     * @param holdNanos the ticket expires if it still waits after so long
     */
    record Place(LoadShedder.Ticket ticket, long holdNanos) {}

    /** Where the reply goes. */
    @FunctionalInterface
    interface Target {
        /**
         * Sends a reply and returns when its body is written. A small whole reply goes out only
         * when the handler returns.
         *
         * @throws IOException the client is gone or too slow, or the body could not be made
         */
        void send(ApiReply reply) throws IOException, InterruptedException;

        /** Closes the client's stream or connection, if it has one. Any thread may call it. */
        default void abort() {}
    }
}
