package io.trireme.node.proxy;

import com.google.common.collect.Sets;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.network.NodeNetwork;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The proxy's view of the API: its informers, and the Services that changed since the last sync.
 */
final class ServiceChanges {
    private static final Logger log = LoggerFactory.getLogger(ServiceChanges.class);
    private static final String SERVICE_NAME_LABEL = "kubernetes.io/service-name";
    private static final String HEADLESS_LABEL = "service.kubernetes.io/headless";
    private static final String SCALE_DOWN_TAINT = "ToBeDeletedByClusterAutoscaler";
    private static final String TRIGGER_TIME = "endpoints.kubernetes.io/last-change-trigger-time";
    private static final String BY_SERVICE = "proxy-service";
    private static final String BY_ADDRESS = "proxy-address";
    private static final ObjectKey API_SERVERS = new ObjectKey("default", "kubernetes");

    private final String nodeName;
    private final NodeContext context;
    private final ProxyConfig config;
    private final Informer<Node> peers;
    private final Informer<Service> services;
    private final Informer<EndpointSlice> slices;
    private final Informer<Node> nodes;
    private final Set<ObjectKey> changed = ConcurrentHashMap.newKeySet();
    private final Map<ObjectKey, Instant> triggerTimes = new ConcurrentHashMap<>();
    private final Semaphore wakeUp = new Semaphore(0);
    private volatile Set<String> suspects = Set.of();
    private volatile FailingServers failingServers = FailingServers.NONE;

    private final AtomicBoolean nodeAddressesChanged = new AtomicBoolean();

    /** The servers' listeners that the plans leave alone. Used by the proxy's thread only. */
    private Set<InetSocketAddress> servers = Set.of();

    /** The suspects that the plans avoid. Used by the proxy's thread only. */
    private Set<String> avoided = Set.of();

    /** The API servers that the plans avoid. Used by the proxy's thread only. */
    private FailingServers avoidedServers = FailingServers.NONE;

    private record FailingServers(Set<InetAddress> all, Set<InetAddress> silent) {
        static final FailingServers NONE = new FailingServers(Set.of(), Set.of());
    }

    /**
     * The plans of some Services, and when the control plane saw the causes of their changes.
     *
     * @param lost the addresses of the endpoints that have just become suspects
     * @param silent the addresses of the API servers that have just gone silent
     */
    record Batch(
            SortedMap<ObjectKey, ServicePlan> plans,
            List<Instant> triggerTimes,
            Set<InetAddress> lost,
            Set<InetAddress> silent) {
        /** The frontends of the Service {@code kubernetes}, if its plan is among these. */
        List<Frontend> apiFrontends() {
            return plans.getOrDefault(API_SERVERS, ServicePlan.NONE).frontends().stream()
                    .filter(FrontendPlan::clusterIp)
                    .map(FrontendPlan::frontend)
                    .toList();
        }
    }

    ServiceChanges(NodeContext context, ProxyConfig config) {
        this.context = context;
        this.config = config;
        peers = context.informer(AgentWatch.PEERS);
        nodeName = context.nodeName();
        services = context.informer(AgentWatch.SERVICES);
        slices = context.informer(AgentWatch.ENDPOINT_SLICES);
        nodes = context.informer(AgentWatch.OWN_NODE);
    }

    void subscribe(ProxyMetrics metrics) {
        slices.addIndex(
                BY_SERVICE, slice -> serviceOf(slice).stream().map(ObjectKey::toString).toList());
        services.addHandler(
                handler((_, service) -> {
                    metrics.serviceChanged();
                    changed.add(ObjectKey.of(service));
                }));
        slices.addHandler(
                handler((before, slice) -> {
                    metrics.endpointsChanged();
                    before.ifPresent(old -> sliceUpdated(old, slice));
                    serviceOf(slice).ifPresent(changed::add);
                }));
        nodes.addHandler(handler((_, _) -> {}));
        peers.addIndex(BY_ADDRESS, ServiceChanges::addresses);
        peers.addHandler(
                handler((before, node) -> {
                    if (!before.map(ServiceChanges::addresses)
                            .equals(Optional.of(addresses(node)))) {
                        nodeAddressesChanged.set(true);
                    }
                }));
    }

    boolean hasSynced() {
        return services.hasSynced() && slices.hasSynced() && nodes.hasSynced() && peers.hasSynced();
    }

    /** Waits until an object has changed since the last call, or the time is over. */
    void await(Duration limit) throws InterruptedException {
        if (wakeUp.tryAcquire(limit.toNanos(), TimeUnit.NANOSECONDS)) {
            wakeUp.drainPermits();
        }
    }

    /** Ends the current or the next wait. Any thread may call it. */
    void wake() {
        wakeUp.release();
    }

    /** Any thread may call it. */
    void avoidNodes(Set<String> nodeNames) {
        suspects = nodeNames;
        wake();
    }

    /** Any thread may call it. */
    void avoidApiServers(Set<InetAddress> all, Set<InetAddress> silent) {
        failingServers = new FailingServers(all, silent);
        wake();
    }

    /** Empty while the Node does not exist. */
    Optional<LocalNode> findLocalNode() {
        return nodes.find(ObjectKey.clusterScoped(nodeName))
                .map(node -> LocalNode.of(node, config));
    }

    /** Whether load balancers should send new connections to this node. Any thread may call it. */
    boolean isNodeEligible() {
        return nodes.find(ObjectKey.clusterScoped(nodeName))
                .filter(ServiceChanges::isLeaving)
                .isEmpty();
    }

    private static boolean isLeaving(Node node) {
        return node.getMetadata().getDeletionTimestamp() != null
                || Stream.ofNullable(node.getSpec())
                        .flatMap(spec -> spec.getTaints().stream())
                        .anyMatch(taint -> SCALE_DOWN_TAINT.equals(taint.getKey()));
    }

    Batch takeAll(LocalNode node) {
        services.list().forEach(service -> changed.add(ObjectKey.of(service)));
        return takeChanged(node);
    }

    Batch takeChanged(LocalNode node) {
        var batch = new Batch(new TreeMap<>(), new ArrayList<>(), new HashSet<>(), new HashSet<>());
        followSuspects(batch.lost());
        followApiServers(batch);
        followReserved();
        for (ObjectKey key : List.copyOf(changed)) {
            // The key is removed before the cache is read, so a later change is not missed.
            changed.remove(key);
            Optional.ofNullable(triggerTimes.remove(key)).ifPresent(batch.triggerTimes()::add);
            batch.plans().put(key, plan(key, node));
        }
        return batch;
    }

    /** Marks the Services with an endpoint on a node that became a suspect or ceased to be one. */
    private void followSuspects(Set<InetAddress> lost) {
        Set<String> current = suspects;
        Set<String> different = Sets.symmetricDifference(current, avoided).immutableCopy();
        avoided = current;
        if (different.isEmpty()) {
            return;
        }
        for (EndpointSlice slice : slices.list()) {
            for (Endpoint endpoint : PortEndpoints.orEmpty(slice.getEndpoints())) {
                if (different.contains(endpoint.getNodeName())) {
                    serviceOf(slice).ifPresent(changed::add);
                    if (current.contains(endpoint.getNodeName())) {
                        PortEndpoints.orEmpty(endpoint.getAddresses())
                                .forEach(text -> IpPrefix.parseAddress(text).ifPresent(lost::add));
                    }
                }
            }
        }
    }

    private void followApiServers(Batch batch) {
        FailingServers current = failingServers;
        if (!current.equals(avoidedServers)) {
            batch.lost().addAll(Sets.difference(current.all(), avoidedServers.all()));
            batch.silent().addAll(Sets.difference(current.silent(), avoidedServers.silent()));
            avoidedServers = current;
            changed.add(API_SERVERS);
        }
    }

    /** Marks the Services with an external address if other addresses have become reserved. */
    private void followReserved() {
        var current = slices.find(API_SERVERS).map(ReservedFrontends::serversIn).orElse(servers);
        if (nodeAddressesChanged.getAndSet(false) || !current.equals(servers)) {
            servers = current;
            services.list().stream()
                    .filter(ServiceChanges::hasExternalAddress)
                    .forEach(service -> changed.add(ObjectKey.of(service)));
        }
    }

    private static boolean hasExternalAddress(Service service) {
        ServiceSpec spec = service.getSpec();
        return spec != null
                && ("LoadBalancer".equals(spec.getType())
                        || !PortEndpoints.orEmpty(spec.getExternalIPs()).isEmpty());
    }

    private static List<String> addresses(Node node) {
        return NodeNetwork.of(node).addresses().stream().map(InetAddress::getHostAddress).toList();
    }

    private ServicePlan withoutReserved(Service service, ServicePlan plan) {
        var reserved =
                new ReservedFrontends(
                        config,
                        servers,
                        address -> !peers.byIndex(BY_ADDRESS, address.getHostAddress()).isEmpty());
        String namespace = service.getMetadata().getNamespace();
        List<FrontendPlan> taken =
                plan.frontends().stream()
                        .filter(one ->
                                reserved.contains(namespace, one.frontend(), one.clusterIp()))
                        .toList();
        for (FrontendPlan one : taken) {
            // Only the address's own node reports it, or a large cluster would flood the API.
            if (one.frontend().address().filter(context.nodeAddresses()::contains).isPresent()) {
                context.events()
                        .warning(
                                service,
                                "ReservedPort",
                                one.frontend() + " is ignored, because the cluster itself uses it");
            }
        }
        return taken.isEmpty() ? plan : plan.without(taken);
    }

    private ServicePlan plan(ObjectKey key, LocalNode node) {
        var suspected =
                new Suspects(avoided, key.equals(API_SERVERS) ? avoidedServers.all() : Set.of());
        try {
            ServicePlan plan =
                    services.find(key)
                            .map(service ->
                                    withoutReserved(
                                            service,
                                            ServicePlan.of(
                                                    service,
                                                    slices.byIndex(BY_SERVICE, key.toString()),
                                                    node,
                                                    suspected)))
                            .orElse(ServicePlan.NONE);
            if (!plan.problems().isEmpty()) {
                log.atWarn()
                        .addKeyValue("service", key)
                        .addKeyValue("problems", plan.problems())
                        .log("parts of a Service are ignored");
            }
            return plan;
        } catch (RuntimeException e) {
            // One malformed Service must not keep the others from being programmed.
            log.atError().setCause(e).addKeyValue("service", key).log("Service is ignored");
            return ServicePlan.NONE;
        }
    }

    private void sliceUpdated(EndpointSlice before, EndpointSlice after) {
        triggerTime(after)
                .filter(time -> !Optional.of(time).equals(triggerTime(before)))
                .ifPresent(time ->
                        serviceOf(after).ifPresent(key -> triggerTimes.putIfAbsent(key, time)));
        // The label may have changed, which moves the slice from one Service to another.
        serviceOf(before).ifPresent(changed::add);
    }

    private static Optional<Instant> triggerTime(EndpointSlice slice) {
        try {
            return Optional.ofNullable(slice.getMetadata().getAnnotations())
                    .map(all -> all.get(TRIGGER_TIME))
                    .map(Instant::parse);
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private static Optional<ObjectKey> serviceOf(EndpointSlice slice) {
        return Optional.ofNullable(slice.getMetadata().getLabels())
                .filter(labels -> !labels.containsKey(HEADLESS_LABEL))
                .map(labels -> labels.get(SERVICE_NAME_LABEL))
                .map(name -> new ObjectKey(ObjectKey.of(slice).namespace(), name));
    }

    /** The action gets the object, and after an update also its previous state. */
    private <T extends HasMetadata> EventHandler<T> handler(BiConsumer<Optional<T>, T> action) {
        return new EventHandler<>() {
            @Override
            public void added(T object) {
                action.accept(Optional.empty(), object);
                wakeUp.release();
            }

            @Override
            public void updated(T before, T after) {
                action.accept(Optional.of(before), after);
                wakeUp.release();
            }

            @Override
            public void deleted(T object) {
                added(object);
            }
        };
    }
}
