package io.trireme.controllers.networkpolicy;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.trireme.api.pod.PeerGroup;
import io.trireme.api.pod.TrafficPolicy;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Failures;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;

import java.time.Duration;
import java.util.Optional;

/**
 * The controller that keeps the slices of each {@link PeerGroup}, and reports oversized policies.
 */
public final class NetworkPolicyLoop {
    public static final String NAME = "network-policy-controller";

    private static final String BY_GROUP = "peer-group";

    private final Informer<NetworkPolicy> policies;
    private final Informer<EndpointSlice> slices;
    private final PeerGroups groups;
    private final LeaderTerm term;

    private NetworkPolicyLoop(
            Informer<NetworkPolicy> policies,
            Informer<EndpointSlice> slices,
            PeerGroups groups,
            LeaderTerm term) {
        this.policies = policies;
        this.slices = slices;
        this.groups = groups;
        this.term = term;
    }

    /** The queue holds keys of policies, and ids of groups as keys without a namespace. */
    public static ControlLoop of(
            ClusterCaches caches,
            RequiredInformers informers,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        Informer<NetworkPolicy> policies = informers.informer(NetworkPolicy.class);
        Informer<EndpointSlice> slices = caches.endpointSlices();
        var groups = new PeerGroups(caches, policies, id -> queue.add(ObjectKey.clusterScoped(id)));
        groups.subscribe();
        policies.addHandler(Handlers.each(policy -> queue.add(ObjectKey.of(policy))));
        slices.addIndex(BY_GROUP, slice -> findGroup(slice).stream().toList());
        slices.addHandler(
                Handlers.bothStates(slice ->
                        findGroup(slice).map(ObjectKey::clusterScoped).ifPresent(queue::add)));
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> new NetworkPolicyLoop(policies, slices, groups, term)::reconcile);
    }

    private static Optional<String> findGroup(EndpointSlice slice) {
        return PeerGroup.findId(slice.getMetadata());
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        if (key.namespace().isEmpty()) {
            publish(key.name());
        } else {
            policies.find(key)
                    .filter(policy -> TrafficPolicy.of(policy).tooLarge())
                    .ifPresent(this::reportTooLarge);
        }
        return Optional.empty();
    }

    /** Rights are withdrawn first, and also if another write fails. */
    private void publish(String group) throws InterruptedException {
        var plan =
                PeerSlicePlan.of(group, groups.membersOf(group), slices.byIndex(BY_GROUP, group));
        ResourceClient<EndpointSlice> client = term.client().resource(EndpointSlice.class);
        var failures = new Failures();
        for (EndpointSlice slice : plan.delete()) {
            failures.attempt(() -> client.delete(slice));
        }
        for (EndpointSlice slice : plan.update()) {
            failures.attempt(() -> client.update(slice));
        }
        for (EndpointSlice slice : plan.create()) {
            failures.attempt(() -> client.create(slice));
        }
        failures.throwFirst();
    }

    private void reportTooLarge(NetworkPolicy policy) {
        term.events()
                .warning(
                        policy,
                        "PolicyTooLarge",
                        "The policy has more than %d rules, peer selectors and named ports. It isolates its pods and allows no traffic; split it"
                                .formatted(TrafficPolicy.TERMS_MAX));
    }
}
