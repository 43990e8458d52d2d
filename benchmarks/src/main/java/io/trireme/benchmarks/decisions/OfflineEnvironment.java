package io.trireme.benchmarks.decisions;

import com.codahale.metrics.MetricRegistry;

import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.scheduler.core.Environment;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.SchedulerObserver;

import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** An environment with empty informers, in which nothing may be written. */
final class OfflineEnvironment implements Environment {
    private final RandomGenerator random = new SplittableRandom(1);
    private final RequiredInformers informers =
            new RequiredInformers(
                    new SharedInformers(
                            new ApiClient(new FakeApiServer(InstantSource.system())),
                            random,
                            new MetricRegistry()));

    @Override
    public RequiredInformers informers() {
        return informers;
    }

    @Override
    public SchedulerObserver observer() {
        return SchedulerObserver.NONE;
    }

    @Override
    public InstantSource clock() {
        return InstantSource.system();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public ApiClient client() {
        throw unexpected();
    }

    @Override
    public EventRecorder events(String profile) {
        throw unexpected();
    }

    @Override
    public void runAsync(String description, Handle.ApiWork work) {
        throw unexpected();
    }

    @Override
    public void activate(ObjectKey pod) {
        throw unexpected();
    }

    @Override
    public void nominationCleared(PodInfo pod) {
        throw unexpected();
    }

    @Override
    public void leftQueue(ObjectKey pod) {}

    private static IllegalStateException unexpected() {
        return new IllegalStateException("a decision of this benchmark needs no API call");
    }
}
