package io.trireme.node.loadbalancer;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.LoadBalancerStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceStatus;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.node.announce.Candidacy;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The addresses to announce, and this node's candidacy for each. */
record AnnouncementPlan(Map<InetAddress, Entry> addresses) {
    private static final String EXCLUDE_LABEL =
            "node.kubernetes.io/exclude-from-external-load-balancers";

    record Entry(Service service, Candidacy candidacy) {}

    Optional<Service> findService(InetAddress address) {
        return Optional.ofNullable(addresses.get(address)).map(Entry::service);
    }

    /**
     * @param node empty while this node's Node does not exist
     * @param allowed whether an address may be announced at all
     */
    static AnnouncementPlan of(
            List<Service> services,
            Function<Service, List<EndpointSlice>> slices,
            Optional<Node> node,
            Predicate<InetAddress> allowed) {
        Candidacy ofNode = node.map(AnnouncementPlan::candidacy).orElse(Candidacy.NONE);
        String name = node.map(found -> found.getMetadata().getName()).orElse("");
        var addresses = new LinkedHashMap<InetAddress, Entry>();
        // As in the service proxy, the older of two Services with one address wins.
        Comparator<Service> byAge =
                Comparator.comparing(
                        one -> requireNonNullElse(one.getMetadata().getCreationTimestamp(), ""));
        for (Service service : services.stream().sorted(byAge).toList()) {
            for (InetAddress address : ingress(service).filter(allowed).toList()) {
                boolean serves =
                        !"Local".equals(service.getSpec().getExternalTrafficPolicy())
                                || hasReadyEndpoint(slices.apply(service), name, address);
                addresses.putIfAbsent(
                        address, new Entry(service, serves ? ofNode : Candidacy.NONE));
            }
        }
        return new AnnouncementPlan(addresses);
    }

    /**
     * The addresses of a Service of the built-in load balancer. External IPs are not among them.
     */
    static Stream<InetAddress> ingress(Service service) {
        if (service.getSpec() == null
                || !"LoadBalancer".equals(service.getSpec().getType())
                || service.getSpec().getLoadBalancerClass() != null) {
            return Stream.empty();
        }
        return Optional.ofNullable(service.getStatus())
                .map(ServiceStatus::getLoadBalancer)
                .map(LoadBalancerStatus::getIngress)
                .orElse(List.of())
                .stream()
                .filter(ingress -> !"Proxy".equals(ingress.getIpMode()))
                .flatMap(ingress -> IpPrefix.parseAddress(ingress.getIp()).stream());
    }

    /**
     * A node that reports a problem keeps its addresses, because a move breaks connections and the
     * kernel forwards regardless. Ready is Unknown after an outage of the control plane, which says
     * nothing about the node.
     */
    private static Candidacy candidacy(Node node) {
        Map<String, String> labels = requireNonNullElse(node.getMetadata().getLabels(), Map.of());
        if (labels.containsKey(EXCLUDE_LABEL) || has(node, "NetworkUnavailable", "True")) {
            return Candidacy.NONE;
        }
        return has(node, "Ready", "False") ? Candidacy.KEEP : Candidacy.FULL;
    }

    private static boolean has(Node node, String type, String status) {
        List<NodeCondition> conditions =
                Optional.ofNullable(node.getStatus())
                        .map(NodeStatus::getConditions)
                        .orElse(List.of());
        // The agent's own report may be about DNS, and the announcer asks the proxy itself.
        return conditions.stream()
                .filter(one -> !"KubeletNetworkUnavailable".equals(one.getReason()))
                .anyMatch(one -> type.equals(one.getType()) && status.equals(one.getStatus()));
    }

    private static boolean hasReadyEndpoint(
            List<EndpointSlice> slices, String node, InetAddress address) {
        String type = "IPv" + IpFamily.of(address).version();
        return slices.stream()
                .filter(slice ->
                        type.equals(slice.getAddressType()) && slice.getEndpoints() != null)
                .flatMap(slice -> slice.getEndpoints().stream())
                .anyMatch(endpoint -> node.equals(endpoint.getNodeName()) && isReady(endpoint));
    }

    private static boolean isReady(Endpoint endpoint) {
        return endpoint.getConditions() == null
                || requireNonNullElse(endpoint.getConditions().getReady(), true);
    }
}
