package io.trireme.apiserver.registry;

import static io.trireme.api.names.NodeAgentNames.SERVER_PORTS_ANNOTATION;

import io.trireme.api.kinds.Fields;
import io.trireme.api.names.IpAddress;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.service.ServiceRanges;
import io.trireme.apiserver.registry.write.Deletion;
import io.trireme.apiserver.registry.write.SystemObjects;
import io.trireme.common.loop.Work;
import io.trireme.store.Store;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Keeps the endpoints of the Service {@code kubernetes}: the addresses of the API servers that are
 * alive, no other. Each server renews its own {@link ServerLease} and writes down whom it sees, in
 * the EndpointSlice and in the older Endpoints. All compute the same from the same keys, so they
 * may do it at the same time.
 */
final class KubernetesEndpoints implements Work {
    private static final String NAMESPACE = "default";
    private static final String NAME = "kubernetes";
    private static final int LISTENERS_MAX = 256;

    private final Store store;
    private final SystemObjects objects;
    private final Resource slices;
    private final Deletion deletion;
    private final RegistryConfig config;
    private final String family;
    private final ServerLease lease;
    private final Optional<String> self;
    private volatile boolean advertised;
    private volatile Set<String> excluded = Set.of();

    /** Each exclusion revokes once, so that a server that disagrees and can write does not flap. */
    private final Set<String> revoked = new HashSet<>();

    /**
     * @param slices the EndpointSlices
     * @param config names this server's address and port; without an address a server is nobody's
     *     endpoint
     */
    KubernetesEndpoints(
            Store store,
            SystemObjects objects,
            Resource slices,
            Deletion deletion,
            RegistryConfig config) {
        this.store = store;
        this.objects = objects;
        this.slices = slices;
        this.deletion = deletion;
        this.config = config;
        family = ServiceRanges.families(config.services().cidr()).getFirst();
        self = config.endpoint().identity().map(RegistryConfig.Identity::name);
        lease =
                new ServerLease(
                        store,
                        self,
                        config.endpoint().address().orElse(""),
                        config.endpoint().port());
    }

    /** Whether this server is to be an endpoint; takes effect in the next round. */
    void advertise(boolean wanted) {
        advertised = wanted && config.endpoint().address().isPresent();
    }

    /** Whether this server is an endpoint, and pods could use another instead. */
    boolean isOneOfSeveral() {
        return advertised
                && slices.cache()
                        .find(slices.path(NAMESPACE, NAME))
                        .filter(slice -> StoredObject.of(slice).tree().path("endpoints").size() > 1)
                        .isPresent();
    }

    /** As {@link ResourceApi#excludeEndpoints}; takes effect in the next round. */
    void exclude(Set<String> servers) {
        excluded = Set.copyOf(servers);
    }

    @Override
    public void run() throws InterruptedException {
        Set<String> unhealthy = excluded;
        revoked.retainAll(unhealthy);
        if (advertised && self.filter(unhealthy::contains).isEmpty()) {
            for (String server : unhealthy) {
                if (!revoked.contains(server)) {
                    ServerLease.revoke(store, server);
                    revoked.add(server);
                }
            }
            lease.hold();
        } else if (lease.held()) {
            lease.release();
        } else {
            return;
        }
        removeSliceOfAnotherFamily();
        keep("discovery.k8s.io/v1", "EndpointSlice", this::fillSlice);
        keep("v1", "Endpoints", KubernetesEndpoints::fillEndpoints);
    }

    /**
     * The family of a slice never changes. Once the servers have another range for Services, the
     * slice is made anew, as in Kubernetes.
     */
    private void removeSliceOfAnotherFamily() throws InterruptedException {
        var slice = slices.cache().find(slices.path(NAMESPACE, NAME));
        if (slice.isPresent() && !family.equals(family(StoredObject.of(slice.get()).tree()))) {
            deletion.deleteSeen(slices, slice.get());
        }
    }

    private static String family(ObjectNode slice) {
        return slice.path("addressType").asString("");
    }

    private void keep(
            String apiVersion, String kind, BiConsumer<ObjectNode, List<ServerLease.Live>> fill)
            throws InterruptedException {
        objects.keep(
                SystemObjects.object(apiVersion, kind, NAMESPACE, NAME),
                object -> {
                    var servers =
                            ServerLease.live(store).stream().filter(this::isReachable).toList();
                    // The last server's address stays: nobody could read that there is none.
                    if (!servers.isEmpty()) {
                        fill.accept(object, servers);
                    }
                });
    }

    /** While the family changes, there are servers of both. */
    private boolean isReachable(ServerLease.Live server) {
        return IpAddress.find(server.address())
                .filter(address -> (address.isV4() ? "IPv4" : "IPv6").equals(family))
                .isPresent();
    }

    private void fillSlice(ObjectNode slice, List<ServerLease.Live> servers) {
        ObjectMeta.labels(slice).put("kubernetes.io/service-name", NAME);
        slice.put("addressType", family);
        var endpoints = slice.putArray("endpoints");
        for (var server : servers) {
            var endpoint = endpoints.addObject();
            endpoint.putArray("addresses").add(server.address());
            endpoint.putObject("conditions").put("ready", true);
        }
        slice.putArray("ports").add(port(servers));
        addListeners(slice);
    }

    /**
     * Adds this server's listeners and keeps the others, so that a server that is down stays
     * protected. The oldest give way at the limit, and a running server adds its own again.
     */
    private void addListeners(ObjectNode slice) {
        String present = Fields.text(slice, "metadata", "annotations", SERVER_PORTS_ANNOTATION);
        var all = new LinkedHashSet<>(List.of(present.split(",")));
        if (all.addAll(config.endpoint().listeners())) {
            all.remove("");
            while (all.size() > LISTENERS_MAX) {
                all.removeFirst();
            }
            Fields.child(ObjectMeta.of(slice), "annotations")
                    .put(SERVER_PORTS_ANNOTATION, String.join(",", all));
        }
    }

    private static void fillEndpoints(ObjectNode endpoints, List<ServerLease.Live> servers) {
        ObjectMeta.labels(endpoints).put("endpointslice.kubernetes.io/skip-mirror", "true");
        var subset = endpoints.putArray("subsets").addObject();
        var addresses = subset.putArray("addresses");
        servers.forEach(server -> addresses.addObject().put("ip", server.address()));
        subset.putArray("ports").add(port(servers));
    }

    /**
     * All servers have one port, as in Kubernetes. While that is being changed, the newest claim
     * says which, so that the servers do not write against each other.
     */
    private static ObjectNode port(List<ServerLease.Live> servers) {
        int port =
                servers.stream()
                        .max(Comparator.comparing(ServerLease.Live::claimed))
                        .map(ServerLease.Live::port)
                        .orElseThrow();
        return JsonNodeFactory.instance
                .objectNode()
                .put("name", "https")
                .put("port", port)
                .put("protocol", "TCP");
    }
}
