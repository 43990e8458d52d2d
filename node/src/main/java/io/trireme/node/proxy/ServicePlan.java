package io.trireme.node.proxy;

import static io.trireme.node.proxy.PortEndpoints.orEmpty;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ClientIPConfig;
import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.LoadBalancerStatus;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.ServiceStatus;
import io.fabric8.kubernetes.api.model.SessionAffinityConfig;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.pod.SourceRanges;
import io.trireme.client.ObjectKey;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.proxy.Frontend.Protocol;
import io.trireme.node.proxy.Target.Masquerade;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The frontends of one Service on this node. Invalid parts are left out and listed as problems.
 *
 * @param healthCheck present for a load balancer with the external traffic policy Local
 */
record ServicePlan(
        List<FrontendPlan> frontends, Optional<HealthCheck> healthCheck, List<String> problems) {
    static final ServicePlan NONE = new ServicePlan(List.of(), Optional.empty(), List.of());

    private static final String PROXY_NAME_LABEL = "service.kubernetes.io/service-proxy-name";
    private static final int AFFINITY_SECONDS_DEFAULT = 10_800;
    private static final int AFFINITY_SECONDS_MAX = 86_400;

    /** The health check node port, and the number of ready endpoints on this node. */
    record HealthCheck(int port, int localEndpoints) {}

    static ServicePlan of(Service service, List<EndpointSlice> slices, LocalNode node) {
        return of(service, slices, node, Suspects.NONE);
    }

    /** The plan without the suspected endpoints, unless the Service wants them all. */
    static ServicePlan of(
            Service service, List<EndpointSlice> slices, LocalNode node, Suspects suspects) {
        Map<String, String> labels =
                requireNonNullElse(service.getMetadata().getLabels(), Map.of());
        ServiceSpec spec = service.getSpec();
        if (spec == null
                || labels.containsKey(PROXY_NAME_LABEL)
                || "ExternalName".equals(spec.getType())
                || requireNonNullElse(spec.getClusterIP(), "").isEmpty()
                || spec.getClusterIP().equals("None")) {
            return NONE;
        }
        boolean all = requireNonNullElse(spec.getPublishNotReadyAddresses(), false);
        return new Planner(service, slices, node, all ? Suspects.NONE : suspects).plan();
    }

    /** The plan without some frontends, which become problems. */
    ServicePlan without(List<FrontendPlan> reserved) {
        return new ServicePlan(
                frontends.stream().filter(plan -> !reserved.contains(plan)).toList(),
                healthCheck,
                Stream.concat(
                                problems.stream(),
                                reserved.stream().map(plan -> plan.frontend() + " is reserved"))
                        .toList());
    }

    static boolean isPort(Integer port) {
        return port != null && port >= 1 && port <= 65_535;
    }

    private static final class Planner {
        private final Service service;
        private final ServiceSpec spec;
        private final List<EndpointSlice> slices;
        private final LocalNode node;
        private final Suspects suspects;
        private final List<FrontendPlan> frontends = new ArrayList<>();
        private final Set<String> problems = new LinkedHashSet<>();
        private final Map<IpFamily, Set<InetAddress>> localReady = new EnumMap<>(IpFamily.class);

        Planner(Service service, List<EndpointSlice> slices, LocalNode node, Suspects suspects) {
            this.service = service;
            this.spec = service.getSpec();
            this.slices = slices;
            this.node = node;
            this.suspects = suspects;
        }

        ServicePlan plan() {
            List<String> clusterIps =
                    orEmpty(spec.getClusterIPs()).isEmpty()
                            ? List.of(spec.getClusterIP())
                            : spec.getClusterIPs();
            for (InetAddress clusterIp : addresses(clusterIps)) {
                for (ServicePort port : orEmpty(spec.getPorts())) {
                    String name = requireNonNullElse(port.getProtocol(), "TCP");
                    Optional<Protocol> protocol =
                            Arrays.stream(Protocol.values())
                                    .filter(p -> p.name().equals(name))
                                    .findFirst();
                    if (protocol.isPresent() && isPort(port.getPort())) {
                        planPort(Frontend.of(clusterIp, protocol.get(), port.getPort()), port);
                    } else {
                        problems.add("invalid port " + port.getPort() + "/" + name);
                    }
                }
            }
            return new ServicePlan(List.copyOf(frontends), healthCheck(), List.copyOf(problems));
        }

        private void planPort(Frontend clusterIp, ServicePort servicePort) {
            String name = requireNonNullElse(servicePort.getName(), "");
            var selector =
                    new PortEndpoints.Selector(name, clusterIp.protocol(), clusterIp.family());
            var endpoints = PortEndpoints.of(slices, selector, node, suspects, problems::add);
            endpoints
                    .localReady()
                    .forEach(backend ->
                            localReady
                                    .computeIfAbsent(clusterIp.family(), _ -> new HashSet<>())
                                    .add(backend.address()));
            var port =
                    new FrontendPlan.Port(
                            ObjectKey.of(service),
                            requireNonNullElse(service.getMetadata().getCreationTimestamp(), ""),
                            name,
                            affinitySeconds(),
                            endpoints.serving(),
                            endpoints.possiblyLocal());
            Target internal =
                    "Local".equals(spec.getInternalTrafficPolicy())
                            ? localTarget(endpoints, Masquerade.UNLESS_POD)
                            : clusterTarget(endpoints, Masquerade.UNLESS_POD);
            frontends.add(
                    new FrontendPlan(
                            clusterIp, port, true, internal, Optional.empty(), Optional.empty()));
            planExternal(clusterIp, servicePort.getNodePort(), port, endpoints);
        }

        private void planExternal(
                Frontend clusterIp,
                Integer nodePort,
                FrontendPlan.Port port,
                PortEndpoints endpoints) {
            // The policy Local is for clients outside. The node and its pods reach every endpoint.
            Target target =
                    clusterTarget(
                            endpoints,
                            externalIsLocal() ? Masquerade.UNLESS_POD : Masquerade.ALWAYS);
            Optional<Target> outside =
                    externalIsLocal()
                            ? Optional.of(localTarget(endpoints, Masquerade.NEVER))
                            : Optional.empty();
            // Ingress addresses come first: if one is an external IP too, its source ranges apply.
            for (Frontend frontend : like(clusterIp, ingressIps())) {
                frontends.add(
                        new FrontendPlan(
                                frontend, port, false, target, outside, sourceRanges(frontend)));
            }
            var unrestricted = new ArrayList<>(like(clusterIp, orEmpty(spec.getExternalIPs())));
            if (isPort(nodePort)) {
                unrestricted.add(
                        Frontend.nodePort(clusterIp.family(), clusterIp.protocol(), nodePort));
            }
            for (Frontend frontend : unrestricted) {
                frontends.add(
                        new FrontendPlan(frontend, port, false, target, outside, Optional.empty()));
            }
        }

        private static Target clusterTarget(PortEndpoints endpoints, Masquerade masquerade) {
            List<Backend> backends = endpoints.cluster();
            return backends.isEmpty()
                    ? new Target.Reject()
                    : new Target.Balance(backends, masquerade);
        }

        private static Target localTarget(PortEndpoints endpoints, Masquerade masquerade) {
            List<Backend> backends = endpoints.local();
            if (backends.isEmpty()) {
                return endpoints.cluster().isEmpty() ? new Target.Reject() : new Target.Drop();
            }
            return new Target.Balance(backends, masquerade);
        }

        /** The frontends with a cluster IP's family, protocol and port at other addresses. */
        private List<Frontend> like(Frontend clusterIp, List<String> addresses) {
            return addresses(addresses).stream()
                    .map(address -> Frontend.of(address, clusterIp.protocol(), clusterIp.port()))
                    .filter(frontend -> frontend.family() == clusterIp.family())
                    .toList();
        }

        /** With the mode Proxy, traffic has to pass through the load balancer (KEP-1860). */
        private List<String> ingressIps() {
            return Optional.ofNullable(service.getStatus())
                    .filter(_ -> "LoadBalancer".equals(spec.getType()))
                    .map(ServiceStatus::getLoadBalancer)
                    .map(LoadBalancerStatus::getIngress)
                    .orElse(List.of())
                    .stream()
                    .filter(ingress -> !"Proxy".equals(ingress.getIpMode()))
                    .map(LoadBalancerIngress::getIp)
                    .filter(ip -> ip != null && !ip.isEmpty())
                    .toList();
        }

        /** An invalid range, or one of the other family, admits nobody. */
        private Optional<List<IpPrefix>> sourceRanges(Frontend frontend) {
            List<String> texts = SourceRanges.of(service);
            var ranges = new ArrayList<IpPrefix>();
            for (String text : texts) {
                IpPrefix.parse(text)
                        .ifPresentOrElse(
                                ranges::add,
                                () -> problems.add("invalid source range \"" + text + "\""));
            }
            ranges.removeIf(range -> range.family() != frontend.family());
            // A node that holds the address connects to it from that same address.
            if (ranges.stream()
                    .anyMatch(range -> node.addresses().stream().anyMatch(range::contains))) {
                ranges.add(IpPrefix.of(frontend.address().orElseThrow()));
            }
            return texts.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(ranges));
        }

        /** Loopback is excluded, because a Service must not capture the node's own traffic. */
        private List<InetAddress> addresses(List<String> texts) {
            var addresses = new ArrayList<InetAddress>();
            for (String text : texts) {
                IpPrefix.parseAddress(text)
                        .filter(ip -> !ip.isLoopbackAddress() && !ip.isAnyLocalAddress())
                        .ifPresentOrElse(
                                addresses::add,
                                () -> problems.add("invalid address \"" + text + "\""));
            }
            return addresses;
        }

        private int affinitySeconds() {
            if (!"ClientIP".equals(spec.getSessionAffinity())) {
                return 0;
            }
            return Optional.ofNullable(spec.getSessionAffinityConfig())
                    .map(SessionAffinityConfig::getClientIP)
                    .map(ClientIPConfig::getTimeoutSeconds)
                    .map(seconds -> Math.clamp(seconds, 1, AFFINITY_SECONDS_MAX))
                    .orElse(AFFINITY_SECONDS_DEFAULT);
        }

        private Optional<HealthCheck> healthCheck() {
            if (!externalIsLocal() || !isPort(spec.getHealthCheckNodePort())) {
                return Optional.empty();
            }
            // A dual-stack pod is an endpoint in both families, and is counted once.
            int endpoints = localReady.values().stream().mapToInt(Set::size).max().orElse(0);
            return Optional.of(new HealthCheck(spec.getHealthCheckNodePort(), endpoints));
        }

        private boolean externalIsLocal() {
            return "Local".equals(spec.getExternalTrafficPolicy());
        }
    }
}
