package io.trireme.scheduler.core;

import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Extender;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Nominator;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.SchedulerObserver;
import io.trireme.scheduler.framework.Snapshot;
import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.framework.WaitingPod;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The handle of one profile's plugins. */
final class ProfileHandle implements Handle {
    private final String name;
    private final SchedulerState shared;
    private final Supplier<Filters> filters;

    /**
     * @param filters available once the plugins have been created
     */
    ProfileHandle(String name, SchedulerState shared, Supplier<Filters> filters) {
        this.name = name;
        this.shared = shared;
        this.filters = filters;
    }

    @Override
    public String profileName() {
        return name;
    }

    @Override
    public RequiredInformers informers() {
        return shared.environment().informers();
    }

    @Override
    public <T> T shared(Class<T> type, Supplier<T> factory) {
        return type.cast(shared.pluginState().computeIfAbsent(type, _ -> factory.get()));
    }

    @Override
    public Snapshot snapshot() {
        return shared.cache();
    }

    @Override
    public Nominator nominator() {
        return shared.nominations();
    }

    @Override
    public List<Extender> extenders() {
        return shared.extenders();
    }

    @Override
    public SchedulerObserver observer() {
        return shared.environment().observer();
    }

    @Override
    public InstantSource clock() {
        return shared.environment().clock();
    }

    @Override
    public RandomGenerator random() {
        return shared.environment().random();
    }

    @Override
    public ApiClient client() {
        return shared.environment().client();
    }

    @Override
    public EventRecorder events() {
        return shared.environment().events(name);
    }

    @Override
    public void runAsync(String description, ApiWork work) {
        shared.environment().runAsync(description, work);
    }

    @Override
    public void activate(ObjectKey pod) {
        shared.environment().activate(pod);
    }

    @Override
    public Optional<WaitingPod> findWaitingPod(String uid) {
        return Optional.ofNullable(shared.waits().get(uid));
    }

    @Override
    public Status runFiltersWithNominatedPods(CycleState state, PodInfo pod, NodeInfo node) {
        return filters.get().runWithNominatedPods(filters.get().active(state), state, pod, node);
    }

    @Override
    public void runAddPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
        filters.get().addPod(state, pod, added, node);
    }

    @Override
    public void runRemovePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
        filters.get().removePod(state, pod, removed, node);
    }
}
