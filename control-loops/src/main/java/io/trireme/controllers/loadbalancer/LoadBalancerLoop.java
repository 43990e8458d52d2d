package io.trireme.controllers.loadbalancer;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.LoadBalancerIngressBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loadbalancer.LoadBalancerProvider.Outcome;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.SharedStock;
import io.trireme.controllers.workload.Finalizers;
import io.trireme.controllers.workload.NodeStates;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The loop that creates and deletes a provider's load balancers. A single worker and {@link
 * SharedStock} ensure that no two Services get the same address.
 */
public final class LoadBalancerLoop {
    public static final String NAME = "service-lb-controller";

    private static final String COMPONENT = "service-controller";
    private static final String FINALIZER = "service.kubernetes.io/load-balancer-cleanup";
    private static final String TYPE = "LoadBalancer";

    /** The time until a rejected Service is retried, unless another releases an address. */
    private static final Duration REFUSED_WAIT = Duration.ofMinutes(1);

    /**
     * The Services that a loop is responsible for.
     *
     * @param loadBalancerClass empty for those without a class
     */
    record Scope(
            Informer<Service> services, Informer<Node> nodes, Optional<String> loadBalancerClass) {
        boolean isWanted(Service service) {
            return TYPE.equals(service.getSpec().getType())
                    && Optional.ofNullable(service.getSpec().getLoadBalancerClass())
                            .equals(loadBalancerClass)
                    && service.getMetadata().getDeletionTimestamp() == null;
        }

        /** Each class has its own, because a loop removes its finalizer from all other Services. */
        String finalizer() {
            return loadBalancerClass.orElse(FINALIZER);
        }
    }

    private final Scope scope;
    private final LoadBalancerProvider provider;
    private final LeaderTerm term;
    private final ResourceClient<Service> services;
    private final SharedStock<Service> stock;

    private LoadBalancerLoop(Scope scope, LoadBalancerProvider provider, LeaderTerm term) {
        this.scope = scope;
        this.provider = provider;
        this.term = term;
        this.services = term.client().resource(Service.class);
        this.stock = new SharedStock<>(services, scope.services());
    }

    /** The controller with the built-in provider. Its event handlers are registered at once. */
    public static ControlLoop of(ClusterCaches caches, AddressPool pool, MetricRegistry metrics) {
        return of(
                new Scope(caches.services(), caches.nodes(), Optional.empty()),
                new PoolProvider(pool),
                metrics);
    }

    static ControlLoop of(Scope scope, LoadBalancerProvider provider, MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        scope.services()
                .addHandler(
                        Handlers.of(
                                one -> queue.add(ObjectKey.of(one)),
                                (before, after) -> {
                                    queue.add(ObjectKey.of(after));
                                    if (!PoolPlan.addresses(after)
                                            .containsAll(PoolPlan.addresses(before))) {
                                        wakeWaiting(scope, queue);
                                    }
                                },
                                gone -> {
                                    if (!PoolPlan.addresses(gone).isEmpty()) {
                                        wakeWaiting(scope, queue);
                                    }
                                }));
        // The pool's provider ignores nodes, and a check of all Services takes quadratic time.
        if (!(provider instanceof PoolProvider)) {
            followNodes(scope, queue);
        }
        return QueueLoop.of(
                NAME,
                COMPONENT,
                1,
                queue,
                term -> new LoadBalancerLoop(scope, provider, term)::reconcile);
    }

    private static void followNodes(Scope scope, WorkQueue<ObjectKey> queue) {
        Runnable wakeAll =
                () ->
                        scope.services().list().stream()
                                .filter(scope::isWanted)
                                .forEach(one -> queue.add(ObjectKey.of(one)));
        scope.nodes()
                .addHandler(
                        Handlers.of(
                                _ -> wakeAll.run(),
                                (before, after) -> {
                                    if (!BalancedNodes.addresses(before)
                                            .equals(BalancedNodes.addresses(after))) {
                                        wakeAll.run();
                                    }
                                },
                                _ -> wakeAll.run()));
    }

    private static void wakeWaiting(Scope scope, WorkQueue<ObjectKey> queue) {
        scope.services().list().stream()
                .filter(one -> scope.isWanted(one) && PoolPlan.addresses(one).isEmpty())
                .forEach(one -> queue.add(ObjectKey.of(one)));
    }

    private boolean hasFinalizer(Service service) {
        return Finalizers.has(service, scope.finalizer());
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        if (findConcerned(key).isEmpty()) {
            return Optional.empty();
        }
        if (!stock.isKnown()) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        // The cache may have changed since the first lookup.
        Optional<Service> service = findConcerned(key);
        if (service.isEmpty()) {
            return Optional.empty();
        }
        if (!scope.isWanted(service.get())) {
            remove(service.get());
            return Optional.empty();
        }
        provider.useNodes(scope.nodes().list().stream().filter(BalancedNodes::includes).toList());
        List<Service> all = scope.services().list();
        return hasFinalizer(service.get()) && provider.isEnsured(service.get(), all)
                ? Optional.empty()
                : ensure(service.get(), all);
    }

    /** The Service, if it needs a load balancer or may still have one. */
    private Optional<Service> findConcerned(ObjectKey key) {
        return scope.services().find(key).filter(one -> scope.isWanted(one) || hasFinalizer(one));
    }

    private Optional<Duration> ensure(Service service, List<Service> all)
            throws InterruptedException {
        term.events().normal(service, "EnsuringLoadBalancer", "Ensuring load balancer");
        // The finalizer comes first, so that a crash cannot leak a load balancer.
        Service guarded =
                hasFinalizer(service) ? service : stock.write(() -> patchFinalizer(service, true));
        if (scope.nodes().list().stream().noneMatch(NodeStates::ready)) {
            term.events()
                    .warning(
                            service,
                            "UnAvailableLoadBalancer",
                            "There are no available nodes for LoadBalancer");
        }
        Outcome outcome;
        try {
            outcome = provider.ensure(guarded, all);
        } catch (RuntimeException e) {
            reportFailure(service, e.getMessage());
            throw e;
        }
        return switch (outcome) {
            case Outcome.Balanced(List<String> addresses) -> {
                stock.write(() -> services.updateStatus(reachedAt(guarded, addresses)));
                term.events().normal(service, "EnsuredLoadBalancer", "Ensured load balancer");
                yield Optional.empty();
            }
            case Outcome.Refused(String why) -> {
                reportFailure(service, why);
                yield Optional.of(REFUSED_WAIT);
            }
        };
    }

    private void reportFailure(Service service, String reason) {
        term.events()
                .warning(
                        service,
                        "SyncLoadBalancerFailed",
                        "Error syncing load balancer: failed to ensure load balancer: " + reason);
    }

    private void remove(Service service) throws InterruptedException {
        term.events().normal(service, "DeletingLoadBalancer", "Deleting load balancer");
        provider.remove(service);
        boolean deleted = service.getMetadata().getDeletionTimestamp() != null;
        Service cleared =
                deleted || PoolPlan.addresses(service).isEmpty()
                        ? service
                        : stock.write(() -> services.updateStatus(reachedAt(service, List.of())));
        stock.write(() -> patchFinalizer(cleared, false));
        term.events().normal(service, "DeletedLoadBalancer", "Deleted load balancer");
    }

    private Service patchFinalizer(Service service, boolean present) throws InterruptedException {
        var metadata = new TreeMap<String, Object>();
        metadata.put("resourceVersion", service.getMetadata().getResourceVersion());
        metadata.put(
                "finalizers",
                present
                        ? Finalizers.with(service, scope.finalizer())
                        : Finalizers.without(service, scope.finalizer()));
        return services.patch(ObjectKey.of(service), PatchType.MERGE, Map.of("metadata", metadata));
    }

    private Service reachedAt(Service service, List<String> addresses) {
        List<LoadBalancerIngress> ingress =
                addresses.stream()
                        .map(ip ->
                                new LoadBalancerIngressBuilder()
                                        .withIp(ip)
                                        .withIpMode(provider.isProxy() ? "Proxy" : "VIP")
                                        .build())
                        .toList();
        return new ServiceBuilder(service)
                .editOrNewStatus()
                .withNewLoadBalancer()
                .withIngress(ingress)
                .endLoadBalancer()
                .endStatus()
                .build();
    }
}
