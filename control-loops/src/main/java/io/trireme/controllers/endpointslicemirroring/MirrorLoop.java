package io.trireme.controllers.endpointslicemirroring;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.service.ManagedSlices;
import io.trireme.controllers.service.SliceWriter;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Keeps slices that say what Endpoints made by others say. */
public final class MirrorLoop {
    public static final String NAME = "endpointslice-mirroring-controller";

    private static final String COMPONENT = "endpoint-slice-mirroring-controller";

    private final ClusterCaches caches;
    private final ManagedSlices managed;
    private final LeaderTerm term;
    private final ResourceClient<Service> services;
    private final SliceWriter slices;

    private MirrorLoop(ClusterCaches caches, ManagedSlices managed, LeaderTerm term) {
        this.caches = caches;
        this.managed = managed;
        this.term = term;
        this.services = term.client().resource(Service.class);
        this.slices = managed.writer(term);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(ClusterCaches caches, int workers, MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        var managed = new ManagedSlices(caches, MirrorPlan.MANAGED_BY);
        caches.endpoints().addHandler(Handlers.each(one -> queue.add(ObjectKey.of(one))));
        caches.services().addHandler(Handlers.each(one -> queue.add(ObjectKey.of(one))));
        managed.onChange(queue::add);
        return new QueueLoop<>(
                NAME,
                COMPONENT,
                workers,
                queue,
                term -> new MirrorLoop(caches, managed, term)::reconcile);
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        if (!managed.settled(key)) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        List<EndpointSlice> existing = managed.of(key);
        Optional<Service> service = caches.services().find(key);
        Optional<Endpoints> endpoints = caches.endpoints().find(key);
        if (service.isPresent()
                && endpoints.filter(one -> MirrorPlan.isMirrored(one, service.get())).isPresent()) {
            var plan = MirrorPlan.of(endpoints.get(), existing);
            slices.write(endpoints.get(), plan.changes());
            if (plan.skipped() > 0 && !plan.changes().isEmpty()) {
                tellSkipped(endpoints.get(), plan.skipped());
            }
            return Optional.empty();
        }
        if (!existing.isEmpty()) {
            // The cache of Services may be behind that of slices.
            if (service.isEmpty() && services.find(key).isPresent()) {
                return Optional.of(OwnerWrites.CACHE_WAIT);
            }
            slices.delete(key, existing);
        }
        return Optional.empty();
    }

    private void tellSkipped(Endpoints endpoints, int skipped) {
        term.events()
                .warning(
                        endpoints,
                        "TooManyAddressesToMirror",
                        "A max of %d addresses can be mirrored to EndpointSlices per Endpoints subset. %d addresses were skipped"
                                .formatted(MirrorPlan.ADDRESSES_MAX, skipped));
    }
}
