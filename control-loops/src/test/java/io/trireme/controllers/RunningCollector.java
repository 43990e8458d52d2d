package io.trireme.controllers;

import com.codahale.metrics.MetricRegistry;

import io.trireme.client.events.ApiEventRecorder;
import io.trireme.client.informer.SharedInformers;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.garbagecollector.GarbageCollectorLoop;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;

import java.time.InstantSource;
import java.util.Random;
import java.util.function.LongSupplier;

/** A garbage collector that leads, with no other controller beside it. */
final class RunningCollector implements AutoCloseable {
    final MetadataCaches caches;
    final MetricRegistry metrics = new MetricRegistry();

    private final SharedInformers whole;
    private final ApiEventRecorder events;
    private final ControlLoop loop;
    private final ControlLoop.Running running;

    /**
     * @param nanoTime by which the caches count
     */
    RunningCollector(FakeCluster cluster, LongSupplier nanoTime) {
        var random = new Random(1);
        whole = new SharedInformers(cluster.client, random, metrics);
        caches = new MetadataCaches(cluster.client, whole, random, metrics, nanoTime);
        events = ApiEventRecorder.open(cluster.client, "test", "", InstantSource.system(), metrics);
        loop = GarbageCollectorLoop.of(caches, 1, metrics);
        caches.start();
        running = loop.start(new LeaderTerm(cluster.client, events, InstantSource.system()));
    }

    @Override
    public void close() {
        running.close();
        loop.close();
        events.close();
        caches.close();
        whole.close();
    }
}
