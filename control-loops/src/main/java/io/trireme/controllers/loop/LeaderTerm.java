package io.trireme.controllers.loop;

import static java.util.Objects.requireNonNull;

import io.trireme.client.ApiClient;
import io.trireme.client.events.EventRecorder;

import java.time.InstantSource;

/**
 * What a controller acts with while this process leads.
 *
 * @param client its writes are fenced by the term, so they are refused once the term is over
 * @param events events of the controller, likewise fenced
 * @param clock the wall clock, for times that are written into objects; it may step
 * @param steady for timeouts, grace periods and backoffs; it never steps
 */
public record LeaderTerm(
        ApiClient client, EventRecorder events, InstantSource clock, InstantSource steady) {
    /** A term that begins now. */
    public LeaderTerm(ApiClient client, EventRecorder events, InstantSource clock) {
        this(client, events, clock, new SteadyClock(clock));
    }

    public LeaderTerm {
        requireNonNull(client, "client");
        requireNonNull(events, "events");
        requireNonNull(clock, "clock");
        requireNonNull(steady, "steady");
    }
}
