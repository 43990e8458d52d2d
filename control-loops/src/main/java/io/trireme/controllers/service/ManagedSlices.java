package io.trireme.controllers.service;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.OwnWrites;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;

import java.util.List;
import java.util.function.Consumer;

/**
 * The slices that one controller keeps for Services, by the Service's key. Lives as long as the
 * controller, so that a new term knows of the writes of the last.
 */
public final class ManagedSlices {
    private final Informer<EndpointSlice> cache;
    private final String managedBy;
    private final OwnWrites<EndpointSlice> writes;

    /**
     * @param managedBy who the controller is, as the label of its slices says
     */
    public ManagedSlices(ClusterCaches caches, String managedBy) {
        this.cache = caches.endpointSlices();
        this.managedBy = managedBy;
        this.writes = new OwnWrites<>(cache);
    }

    /** From now on calls for each Service of which a slice changes. */
    public void onChange(Consumer<ObjectKey> wake) {
        cache.addHandler(
                Handlers.bothStates(slice -> {
                    var metadata = slice.getMetadata();
                    if (isManaged(slice)
                            && metadata.getLabels().containsKey(ClusterCaches.SERVICE_LABEL)) {
                        wake.accept(
                                new ObjectKey(
                                        metadata.getNamespace(),
                                        metadata.getLabels().get(ClusterCaches.SERVICE_LABEL)));
                    }
                }));
    }

    /** Whether the cache shows all that was written for a Service. */
    public boolean settled(ObjectKey service) {
        return writes.settled(service);
    }

    public List<EndpointSlice> of(ObjectKey service) {
        return cache.byIndex(ClusterCaches.SERVICE, service.toString()).stream()
                .filter(this::isManaged)
                .toList();
    }

    private boolean isManaged(EndpointSlice slice) {
        var labels = slice.getMetadata().getLabels();
        return labels != null && managedBy.equals(labels.get(SliceTemplate.MANAGED_BY_LABEL));
    }

    /** The writer for a term. */
    public SliceWriter writer(LeaderTerm term) {
        return new SliceWriter(writes, term);
    }

    /** Drops what is known of a Service that is gone. */
    public void forget(ObjectKey service) {
        writes.forget(service);
    }
}
