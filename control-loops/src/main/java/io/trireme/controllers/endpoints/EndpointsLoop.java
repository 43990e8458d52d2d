package io.trireme.controllers.endpoints;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.OwnWrites;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.AlteredWrites;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.service.ServiceWakeups;
import io.trireme.controllers.service.Services;
import io.trireme.controllers.suspicion.SuspectedPods;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Keeps the Endpoints of Services. */
public final class EndpointsLoop {
    public static final String NAME = "endpoints-controller";

    private static final String COMPONENT = "endpoint-controller";

    /** Old leader elections kept their state in Endpoints without a Service. */
    private static final String ELECTION = "control-plane.alpha.kubernetes.io/leader";

    /** Changes of pods within this time make one write, which has all addresses in it. */
    private static final Duration POD_BATCH = Duration.ofMillis(50);

    /** The same where a write is large; who needs it sooner reads slices. */
    private static final Duration LARGE_BATCH = Duration.ofSeconds(1);

    private static final int LARGE = 100;

    private final ClusterCaches caches;
    private final OwnWrites<Endpoints> writes;
    private final SuspectedPods suspected;
    private final LeaderTerm term;
    private final ResourceClient<Endpoints> endpoints;
    private final ResourceClient<Service> services;
    private final AlteredWrites altered = new AlteredWrites();

    private EndpointsLoop(
            ClusterCaches caches,
            OwnWrites<Endpoints> writes,
            SuspectedPods suspected,
            LeaderTerm term) {
        this.caches = caches;
        this.writes = writes;
        this.suspected = suspected;
        this.term = term;
        this.endpoints = term.client().resource(Endpoints.class);
        this.services = term.client().resource(Service.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(ClusterCaches caches, int workers, MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        var writes = new OwnWrites<>(caches.endpoints());
        caches.services().addHandler(Handlers.each(one -> queue.add(ObjectKey.of(one))));
        ServiceWakeups.onPods(caches, key -> queue.addAfter(key, batch(caches, key)));
        var suspected = SuspectedPods.watch(caches, key -> queue.addAfter(key, batch(caches, key)));
        caches.endpoints()
                .addHandler(
                        Handlers.bothStates(one -> {
                            // Those of others may be there before their Service.
                            if (EndpointsPlan.managed(one)) {
                                queue.add(ObjectKey.of(one));
                            }
                        }));
        return new QueueLoop<>(
                NAME,
                COMPONENT,
                workers,
                queue,
                term -> new EndpointsLoop(caches, writes, suspected, term)::reconcile);
    }

    private static Duration batch(ClusterCaches caches, ObjectKey key) {
        return caches.endpoints()
                .find(key)
                .filter(one -> Capacity.size(Subsets.orEmpty(one.getSubsets())) > LARGE)
                .map(_ -> LARGE_BATCH)
                .orElse(POD_BATCH);
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        if (!writes.settled(key)) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        Optional<Service> service = caches.services().find(key);
        Optional<Endpoints> existing = caches.endpoints().find(key);
        if (service.isEmpty()) {
            if (existing.filter(one -> !isElection(one)).isPresent()) {
                // The cache of Services may be behind that of Endpoints.
                if (services.find(key).isPresent()) {
                    return Optional.of(OwnerWrites.CACHE_WAIT);
                }
                boolean _ = endpoints.delete(existing.get());
            }
            writes.forget(key);
        } else if (Services.hasManagedEndpoints(service.get())) {
            List<Pod> pods =
                    caches.pods().listNamespace(key.namespace()).stream()
                            .filter(pod -> Services.selects(service.get(), pod))
                            .toList();
            SuspectedPods.View view = suspected.view(service.get(), pods);
            Optional<Endpoints> wanted = EndpointsPlan.of(service.get(), view.pods(), existing);
            if (wanted.isPresent()) {
                write(key, wanted.get(), existing.isEmpty());
            }
            return view.recheck();
        }
        return Optional.empty();
    }

    private static boolean isElection(Endpoints endpoints) {
        var annotations = endpoints.getMetadata().getAnnotations();
        return annotations != null && annotations.containsKey(ELECTION);
    }

    private void write(ObjectKey key, Endpoints wanted, boolean create)
            throws InterruptedException {
        if (!create && altered.repeats(wanted, content(wanted))) {
            return;
        }
        try {
            Endpoints stored = create ? endpoints.create(wanted) : endpoints.update(wanted);
            writes.wrote(key, stored);
            altered.record(stored, content(wanted), content(wanted).equals(content(stored)));
        } catch (ApiClientException e) {
            if (e.isNamespaceTerminating()) {
                return;
            }
            // A conflict is no failure: the cache was behind, and the next look is soon.
            if (!e.isConflict()) {
                tell(key, wanted, create, e.getMessage());
            }
            throw e;
        }
    }

    private static List<Object> content(Endpoints endpoints) {
        return Arrays.asList(
                endpoints.getMetadata().getLabels(), Subsets.facts(endpoints.getSubsets()));
    }

    private void tell(ObjectKey key, Endpoints wanted, boolean create, String why) {
        String reason = create ? "FailedToCreateEndpoint" : "FailedToUpdateEndpoint";
        String what = create ? "create endpoint for service " : "update endpoint ";
        term.events().warning(wanted, reason, "Failed to " + what + key + ": " + why);
    }
}
