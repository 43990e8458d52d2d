package io.trireme.controllers.service;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.OwnWrites;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.AdmissionBrake;
import io.trireme.controllers.loop.AlteredWrites;
import io.trireme.controllers.loop.Failures;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.workload.Owners;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** The writer of one controller's slices during one term. */
public final class SliceWriter {
    private final ResourceClient<EndpointSlice> slices;
    private final OwnWrites<EndpointSlice> writes;
    private final EventRecorder events;
    private final AdmissionBrake brake;
    private final AlteredWrites altered = new AlteredWrites();

    SliceWriter(OwnWrites<EndpointSlice> writes, LeaderTerm term) {
        this.slices = term.client().resource(EndpointSlice.class);
        this.writes = writes;
        this.events = term.events();
        this.brake = new AdmissionBrake(term);
    }

    /**
     * Creates, updates and deletes slices; a failure of one of the three does not stop the others.
     *
     * @param owner the Service or Endpoints
     */
    public void write(HasMetadata owner, SliceChanges changes) throws InterruptedException {
        var failures = new Failures();
        failures.attempt(() -> each(changes.create(), slice -> create(owner, slice)));
        failures.attempt(() -> each(changes.update(), slice -> update(owner, slice)));
        failures.attempt(() -> delete(ObjectKey.of(owner), changes.delete()));
        failures.throwFirst();
    }

    /** Deletes slices of a Service, which may be gone. */
    public void delete(ObjectKey service, List<EndpointSlice> surplus) throws InterruptedException {
        each(
                surplus,
                slice -> {
                    if (slices.delete(slice)) {
                        writes.deleted(service, slice);
                    }
                });
    }

    private interface Write {
        void apply(EndpointSlice slice) throws InterruptedException;
    }

    /** Stops without a failure at something that is gone: the cache will wake the Service. */
    private static void each(List<EndpointSlice> all, Write write) throws InterruptedException {
        try {
            for (EndpointSlice slice : all) {
                write.apply(slice);
            }
        } catch (ApiClientException e) {
            if (!e.isNotFound() && !e.isNamespaceTerminating()) {
                throw e;
            }
        }
    }

    private void create(HasMetadata owner, EndpointSlice slice) throws InterruptedException {
        ObjectKey key = ObjectKey.of(owner);
        try {
            writes.wrote(key, brake.create(owner, slices, slice, recognized(owner, slice)));
        } catch (ApiClientException e) {
            if (!e.isNamespaceTerminating()) {
                events.warning(
                        owner,
                        "FailedToUpdateEndpointSlices",
                        "Error updating Endpoint Slices for Service "
                                + key
                                + ": "
                                + e.getMessage());
            }
            throw e;
        }
    }

    private void update(HasMetadata owner, EndpointSlice slice) throws InterruptedException {
        if (altered.repeats(slice, content(owner, slice))) {
            return;
        }
        EndpointSlice stored = slices.update(slice);
        writes.wrote(ObjectKey.of(owner), stored);
        boolean same =
                content(owner, slice).equals(content(owner, stored))
                        && Objects.equals(
                                slice.getMetadata().getAnnotations(),
                                stored.getMetadata().getAnnotations());
        altered.record(
                brake.verify(owner, slices, stored, recognized(owner, slice)),
                content(owner, slice),
                same);
    }

    /** The owner's annotations stand for those of a mirrored slice; admission may add others. */
    private static List<Object> content(HasMetadata owner, EndpointSlice slice) {
        return Arrays.asList(
                slice.getMetadata().getLabels(),
                owner.getMetadata().getAnnotations(),
                slice.getPorts(),
                slice.getEndpoints());
    }

    private static Predicate<EndpointSlice> recognized(HasMetadata owner, EndpointSlice wanted) {
        return stored ->
                Owners.isControlledBy(stored, owner)
                        && wanted.getAddressType().equals(stored.getAddressType())
                        && sameLabel(wanted, stored, ClusterCaches.SERVICE_LABEL)
                        && sameLabel(wanted, stored, SliceTemplate.MANAGED_BY_LABEL);
    }

    private static boolean sameLabel(EndpointSlice wanted, EndpointSlice stored, String name) {
        Map<String, String> labels = stored.getMetadata().getLabels();
        return labels != null
                && wanted.getMetadata().getLabels().get(name).equals(labels.get(name));
    }
}
