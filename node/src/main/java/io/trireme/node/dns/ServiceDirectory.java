package io.trireme.node.dns;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The Services and their published endpoints, read from the informer caches for each query. */
final class ServiceDirectory {
    private static final String SERVICE_NAME_LABEL = "kubernetes.io/service-name";
    private static final String HEADLESS_LABEL = "service.kubernetes.io/headless";
    private static final String BY_SERVICE = "dns-service";
    private static final String BY_ADDRESS = "dns-address";

    /** A port as SRV names have it: the protocol is in lower case, and the name may be empty. */
    record Port(String name, String protocol, int number) {
        static Port of(String name, String protocol, int number) {
            return new Port(
                    requireNonNullElse(name, ""),
                    requireNonNullElse(protocol, "TCP").toLowerCase(Locale.ROOT),
                    number);
        }
    }

    /**
     * An address behind a Service's name.
     *
     * @param hostname the endpoint's label below the Service's name; empty for a cluster IP
     */
    record Host(String hostname, InetAddress address, List<Port> ports) {}

    /** A host and its Service. */
    record Owner(ObjectKey service, Host host) {}

    private final Informer<Service> services;
    private final Informer<EndpointSlice> slices;
    private volatile Set<String> suspects = Set.of();

    ServiceDirectory(NodeContext context) {
        services = context.informer(AgentWatch.SERVICES);
        slices = context.informer(AgentWatch.ENDPOINT_SLICES);
        services.addIndex(BY_ADDRESS, service -> keys(clusterIps(service).stream()));
        slices.addIndex(
                BY_SERVICE, slice -> serviceOf(slice).map(ObjectKey::toString).stream().toList());
        slices.addIndex(BY_ADDRESS, ServiceDirectory::namedAddresses);
    }

    /** Waits until both caches hold their first full state. */
    boolean awaitSynced(Duration limit) throws InterruptedException {
        return services.awaitRevision("0", limit) && slices.awaitRevision("0", limit);
    }

    /** Returns a value that differs after every change. */
    List<Object> version() {
        return List.of(services.lastResourceVersion(), slices.lastResourceVersion(), suspects);
    }

    /** Any thread may call it. */
    void avoidNodes(Set<String> nodeNames) {
        suspects = nodeNames;
    }

    Optional<Service> find(String namespace, String name) {
        return services.find(new ObjectKey(namespace, name));
    }

    boolean hasServices(String namespace) {
        return !services.isEmpty(namespace);
    }

    /** Returns the cluster IPs of a Service, or the endpoints of a headless one. */
    List<Host> hosts(Service service) {
        if ("None".equals(service.getSpec().getClusterIP())) {
            return unsuspectedEndpoints(service);
        }
        var ports = new ArrayList<Port>();
        for (ServicePort port : service.getSpec().getPorts()) {
            ports.add(Port.of(port.getName(), port.getProtocol(), port.getPort()));
        }
        var hosts = new ArrayList<Host>();
        for (String text : clusterIps(service)) {
            IpPrefix.parseAddress(text)
                    .ifPresent(address -> hosts.add(new Host("", address, ports)));
        }
        return hosts;
    }

    /** Returns the ready endpoints. One that is in several slices appears once for each. */
    List<Host> endpoints(Service service) {
        return endpoints(service, _ -> true);
    }

    /** Leaves out the endpoints on suspected nodes, unless they are a family's last ones. */
    private List<Host> unsuspectedEndpoints(Service service) {
        Set<String> avoided = suspects;
        List<Host> all = endpoints(service);
        if (avoided.isEmpty() || publishesNotReady(service)) {
            return all;
        }
        List<Host> others =
                endpoints(
                        service,
                        one -> !avoided.contains(requireNonNullElse(one.getNodeName(), "")));
        var families = others.stream().map(host -> IpFamily.of(host.address())).distinct().toList();
        return Stream.concat(
                        others.stream(),
                        all.stream()
                                .filter(host -> !families.contains(IpFamily.of(host.address()))))
                .toList();
    }

    private static boolean publishesNotReady(Service service) {
        return requireNonNullElse(service.getSpec().getPublishNotReadyAddresses(), false);
    }

    private List<Host> endpoints(Service service, Predicate<Endpoint> filter) {
        boolean all = publishesNotReady(service);
        var hosts = new ArrayList<Host>();
        for (EndpointSlice slice : slices.byIndex(BY_SERVICE, ObjectKey.of(service).toString())) {
            List<Port> ports =
                    orEmpty(slice.getPorts()).stream()
                            .filter(port -> port.getPort() != null)
                            .map(port ->
                                    Port.of(port.getName(), port.getProtocol(), port.getPort()))
                            .toList();
            for (Endpoint endpoint : orEmpty(slice.getEndpoints())) {
                if ((all || isReady(endpoint)) && filter.test(endpoint)) {
                    for (String text : endpoint.getAddresses()) {
                        String hostname =
                                hasHostname(endpoint)
                                        ? endpoint.getHostname()
                                        : text.replace('.', '-').replace(':', '-');
                        IpPrefix.parseAddress(text)
                                .ifPresent(
                                        address -> hosts.add(new Host(hostname, address, ports)));
                    }
                }
            }
        }
        return hosts;
    }

    /** Returns the Service with this cluster IP, or else the named endpoints with this address. */
    List<Owner> owners(InetAddress address) {
        String key = address.getHostAddress();
        var owners = new ArrayList<Owner>();
        for (Service service : services.byIndex(BY_ADDRESS, key)) {
            owners.add(new Owner(ObjectKey.of(service), new Host("", address, List.of())));
        }
        if (owners.isEmpty()) {
            var candidates =
                    slices.byIndex(BY_ADDRESS, key).stream()
                            .flatMap(slice -> serviceOf(slice).stream())
                            .distinct()
                            .toList();
            for (ObjectKey service : candidates) {
                services.find(service).map(this::endpoints).orElse(List.of()).stream()
                        .filter(host -> host.address().equals(address))
                        .forEach(host -> owners.add(new Owner(service, host)));
            }
        }
        return owners;
    }

    private static List<String> clusterIps(Service service) {
        ServiceSpec spec = service.getSpec();
        return orEmpty(spec.getClusterIPs()).isEmpty()
                ? Stream.ofNullable(spec.getClusterIP()).toList()
                : spec.getClusterIPs();
    }

    /** Other endpoints have no PTR record; indexing them would cost memory for every pod. */
    private static List<String> namedAddresses(EndpointSlice slice) {
        boolean headless = slice.getMetadata().getLabels().containsKey(HEADLESS_LABEL);
        return keys(
                orEmpty(slice.getEndpoints()).stream()
                        .filter(endpoint -> headless || hasHostname(endpoint))
                        .flatMap(endpoint -> endpoint.getAddresses().stream()));
    }

    private static List<String> keys(Stream<String> addresses) {
        return addresses
                .flatMap(text -> IpPrefix.parseAddress(text).stream())
                .map(InetAddress::getHostAddress)
                .distinct()
                .toList();
    }

    private static Optional<ObjectKey> serviceOf(EndpointSlice slice) {
        return Optional.ofNullable(slice.getMetadata().getLabels().get(SERVICE_NAME_LABEL))
                .map(name -> new ObjectKey(slice.getMetadata().getNamespace(), name));
    }

    private static boolean isReady(Endpoint endpoint) {
        return endpoint.getConditions() == null
                || requireNonNullElse(endpoint.getConditions().getReady(), true);
    }

    private static boolean hasHostname(Endpoint endpoint) {
        return endpoint.getHostname() != null && !endpoint.getHostname().isEmpty();
    }

    /** The API writes an empty list of ports or endpoints as null. */
    private static <T> List<T> orEmpty(List<T> list) {
        return list == null ? List.of() : list;
    }
}
