package io.trireme.scheduler.framework;

import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.RequiredInformers;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The scheduler as the plugins of one profile see it. */
public interface Handle {
    /** Work that calls the API server. */
    @FunctionalInterface
    interface ApiWork {
        void run() throws InterruptedException;
    }

    String profileName();

    /** For a plugin's factory only. No pod is scheduled before these informers have synced. */
    RequiredInformers informers();

    /** For a plugin's factory only: the one instance of a type that all profiles share. */
    <T> T shared(Class<T> type, Supplier<T> factory);

    Snapshot snapshot();

    Nominator nominator();

    List<Extender> extenders();

    SchedulerObserver observer();

    InstantSource clock();

    /** For the scheduling thread only. */
    RandomGenerator random();

    /**
     * The client with the fence of the term that the calling thread works for. Do not keep it.
     *
     * @throws IllegalStateException outside a term
     */
    ApiClient client();

    /** The event recorder of that term, with the profile's name as its source. */
    EventRecorder events();

    /**
     * Runs work on a virtual thread of the current term, which interrupts it when it ends. A
     * failure is logged and not retried.
     *
     * @throws IllegalStateException if the term has ended, in which case the work never runs
     */
    void runAsync(String description, ApiWork work);

    /** Moves a pending pod to the active queue, if PreEnqueue admits it. Any thread may call it. */
    void activate(ObjectKey pod);

    /** The pod with this uid if it is assumed and has had to wait. Any thread may call it. */
    Optional<WaitingPod> findWaitingPod(String uid);

    /** Runs the filters with and without the node's nominated pods of equal or higher priority. */
    Status runFiltersWithNominatedPods(CycleState state, PodInfo pod, NodeInfo node);

    /** Runs {@link Plugin.PreFilter#addPod} of the plugins that did not skip the pod. */
    void runAddPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node);

    /** Runs {@link Plugin.PreFilter#removePod} of the plugins that did not skip the pod. */
    void runRemovePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node);
}
