package io.trireme.controllers.loop;

import static java.util.Objects.requireNonNull;

import io.trireme.client.ApiClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.queue.WorkProgress;

import java.time.InstantSource;

/**
 * What a controller acts with while this process leads.
 *
 * @param client its writes are fenced by the term, so they are refused once the term is over
 * @param events events of the controller, likewise fenced
 * @param clock the wall clock, for times that are written into objects; it may step
 * @param steady for timeouts, grace periods and backoffs; it never steps
 * @param progress detects that the controller gets no work done
 */
public record LeaderTerm(
        ApiClient client,
        EventRecorder events,
        InstantSource clock,
        InstantSource steady,
        WorkProgress progress) {
    /** A term that begins now. */
    public LeaderTerm(ApiClient client, EventRecorder events, InstantSource clock) {
        this(client, events, clock, new SteadyClock(clock));
    }

    /** A term whose progress nobody reads. */
    public LeaderTerm(
            ApiClient client, EventRecorder events, InstantSource clock, InstantSource steady) {
        this(client, events, clock, steady, new WorkProgress(System::nanoTime));
    }

    public LeaderTerm {
        requireNonNull(client, "client");
        requireNonNull(events, "events");
        requireNonNull(clock, "clock");
        requireNonNull(steady, "steady");
        requireNonNull(progress, "progress");
    }

    /** Returns this term with its reconciles and successful writes recorded in {@code tracker}. */
    public LeaderTerm trackedBy(WorkProgress tracker) {
        return new LeaderTerm(
                client.through(next -> new ProgressTransport(next, tracker)),
                events,
                clock,
                steady,
                tracker);
    }
}
