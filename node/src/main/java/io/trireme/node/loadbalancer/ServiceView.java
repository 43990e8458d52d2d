package io.trireme.node.loadbalancer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The LoadBalancer Services, their endpoints and this Node, from the agent's informers. */
final class ServiceView {
    private static final String BALANCED = "load-balancer";
    private static final String BY_SERVICE = "load-balancer-service";

    private final ObjectKey nodeKey;
    private final Informer<Service> services;
    private final Informer<EndpointSlice> slices;
    private final Informer<Node> nodes;

    /**
     * @param changed signaled only for changes that can alter the plan
     */
    ServiceView(NodeContext context, Wakeup changed) {
        nodeKey = ObjectKey.clusterScoped(context.nodeName());
        services = context.informer(AgentWatch.SERVICES);
        slices = context.informer(AgentWatch.ENDPOINT_SLICES);
        nodes = context.informer(AgentWatch.OWN_NODE);
        services.addIndex(BALANCED, one -> isBalanced(one) ? List.of(BALANCED) : List.of());
        slices.addIndex(
                BY_SERVICE, slice -> serviceOf(slice).stream().map(ObjectKey::toString).toList());
        services.addHandler(signalIf(ServiceView::isBalanced, changed));
        slices.addHandler(
                signalIf(
                        slice ->
                                serviceOf(slice)
                                        .flatMap(services::find)
                                        .filter(ServiceView::isBalanced)
                                        .isPresent(),
                        changed));
        nodes.addHandler(signalIf(_ -> true, changed));
    }

    boolean hasSynced() {
        return services.hasSynced() && slices.hasSynced() && nodes.hasSynced();
    }

    boolean hasAddresses() {
        return !services.byIndex(BALANCED, BALANCED).isEmpty();
    }

    AnnouncementPlan plan(Predicate<InetAddress> allowed) {
        return AnnouncementPlan.of(
                services.byIndex(BALANCED, BALANCED),
                service -> slices.byIndex(BY_SERVICE, ObjectKey.of(service).toString()),
                nodes.find(nodeKey),
                allowed);
    }

    private static boolean isBalanced(Service service) {
        return AnnouncementPlan.ingress(service).findAny().isPresent();
    }

    private static Optional<ObjectKey> serviceOf(EndpointSlice slice) {
        return Optional.ofNullable(slice.getMetadata().getLabels())
                .map(labels -> labels.get("kubernetes.io/service-name"))
                .map(name -> new ObjectKey(ObjectKey.of(slice).namespace(), name));
    }

    private static <T extends HasMetadata> EventHandler<T> signalIf(
            Predicate<T> matters, Wakeup changed) {
        return EventHandler.onChange(object -> {
            if (matters.test(object)) {
                changed.signal();
            }
        });
    }
}
