package io.trireme.controllers.endpointslice;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.client.ObjectKey;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.Notice;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.service.ManagedSlices;
import io.trireme.controllers.service.ServiceWakeups;
import io.trireme.controllers.service.Services;
import io.trireme.controllers.service.SliceWriter;
import io.trireme.controllers.suspicion.SuspectedPods;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps the endpoint slices of Services. */
public final class EndpointSliceLoop {
    public static final String NAME = "endpointslice-controller";

    private static final String COMPONENT = "endpoint-slice-controller";

    /** Changes of pods within this time make one write: a slice holds up to a hundred of them. */
    private static final Duration POD_BATCH = Duration.ofMillis(50);

    /** When to look again for a node that a pod names; it is new, or the pod will be collected. */
    private static final Duration NODE_WAIT = Duration.ofSeconds(1);

    private final ClusterCaches caches;
    private final ManagedSlices managed;
    private final SuspectedPods suspected;
    private final LeaderTerm term;
    private final SliceWriter slices;
    private final NodeView nodes;

    /** What was told of pods that are left out, which is looked at again and again. */
    private final Map<ObjectKey, Notice> told = new ConcurrentHashMap<>();

    private EndpointSliceLoop(
            ClusterCaches caches, ManagedSlices managed, SuspectedPods suspected, LeaderTerm term) {
        this.caches = caches;
        this.managed = managed;
        this.suspected = suspected;
        this.term = term;
        this.slices = managed.writer(term);
        this.nodes =
                new NodeView() {
                    @Override
                    public Optional<Node> find(String name) {
                        return caches.nodes().find(ObjectKey.clusterScoped(name));
                    }

                    @Override
                    public List<Node> all() {
                        return caches.nodes().list();
                    }
                };
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(ClusterCaches caches, int workers, MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        var managed = new ManagedSlices(caches, EndpointSlicePlan.MANAGED_BY);
        caches.services().addHandler(Handlers.each(one -> queue.add(ObjectKey.of(one))));
        ServiceWakeups.onPods(caches, key -> queue.addAfter(key, POD_BATCH));
        var suspected = SuspectedPods.watch(caches, key -> queue.addAfter(key, POD_BATCH));
        managed.onChange(queue::add);
        caches.nodes()
                .addHandler(
                        Handlers.of(
                                _ -> wakeHinted(caches, queue),
                                (before, after) -> {
                                    if (!ZoneShares.facts(before).equals(ZoneShares.facts(after))) {
                                        wakeHinted(caches, queue);
                                    }
                                },
                                _ -> wakeHinted(caches, queue)));
        return new QueueLoop<>(
                NAME,
                COMPONENT,
                workers,
                queue,
                term -> new EndpointSliceLoop(caches, managed, suspected, term)::reconcile);
    }

    /** Zones have other shares now, on which the hints of these Services depend. */
    private static void wakeHinted(ClusterCaches caches, WorkQueue<ObjectKey> queue) {
        caches.services().list().stream()
                .filter(ZoneHints::wanted)
                .forEach(service -> queue.addAfter(ObjectKey.of(service), POD_BATCH));
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        if (!managed.settled(key)) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        Optional<Service> cached = caches.services().find(key);
        if (cached.isEmpty()) {
            managed.forget(key);
            told.remove(key);
            return Optional.empty();
        }
        Service service = cached.get();
        if (!Services.hasManagedEndpoints(service)) {
            return Optional.empty();
        }
        List<Pod> pods =
                caches.pods().listNamespace(key.namespace()).stream()
                        .filter(pod -> Services.selects(service, pod))
                        .toList();
        SuspectedPods.View view = suspected.view(service, pods);
        var plan = EndpointSlicePlan.of(service, view.pods(), nodes, managed.of(key));
        slices.write(service, plan.changes());
        plan.notices().forEach(notice -> notice.tell(term.events(), service));
        if (plan.leftOut().isEmpty()) {
            told.remove(key);
            return view.recheck();
        }
        Notice leftOut = plan.leftOut().get();
        if (!leftOut.equals(told.put(key, leftOut))) {
            leftOut.tell(term.events(), service);
        }
        return Optional.of(NODE_WAIT);
    }
}
