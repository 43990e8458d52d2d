package io.trireme.scheduler.core;

import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.SchedulerObserver;

import java.time.InstantSource;
import java.util.random.RandomGenerator;

/** The services that the scheduler's shell provides to the core and the plugins. */
public interface Environment {
    RequiredInformers informers();

    SchedulerObserver observer();

    InstantSource clock();

    /** A monotonic clock. */
    long nanoTime();

    RandomGenerator random();

    /** See {@link Handle#client}. */
    ApiClient client();

    EventRecorder events(String profile);

    /** See {@link Handle#runAsync}. */
    void runAsync(String description, Handle.ApiWork work);

    /** Calls {@link SchedulerCore#activate} between scheduling cycles. */
    void activate(ObjectKey pod);

    /** A pending pod lost its nomination outside its own scheduling cycle. */
    void nominationCleared(PodInfo pod);

    /** A pod is bound or gone. */
    void leftQueue(ObjectKey pod);
}
