package io.trireme.controllers.loadbalancer;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.api.names.Names;
import io.trireme.api.pod.SourceRanges;
import io.trireme.controllers.service.Services;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The HAProxy configuration of one Service. It holds only numbers, parsed addresses and DNS labels,
 * so no text of a user can become syntax.
 */
final class HaproxyPlan {
    private static final String HEADER =
            "# Written by `trireme haproxy`. Changes are overwritten.\n";

    /** A section of its own, so that the defaults of the main file do not apply. */
    private static final String DEFAULTS =
            """
            defaults
              mode tcp
              timeout connect 2s
              timeout client 1h
              timeout server 1h
              retries 3
              option redispatch 1
              default-server inter 1s fall 2 rise 1
            """;

    private HaproxyPlan() {}

    /** The reason why HAProxy cannot serve a Service. */
    static Optional<String> findObjection(Service service) {
        for (ServicePort port : service.getSpec().getPorts()) {
            if (!Objects.toString(port.getProtocol(), "TCP").equals("TCP")) {
                return Optional.of("port " + port.getPort() + " is not TCP, which HAProxy needs");
            }
            if (port.getNodePort() == null || port.getNodePort() == 0) {
                return Optional.of("port " + port.getPort() + " has no node port");
            }
        }
        return SourceRanges.of(service).stream()
                .filter(text -> IpRange.find(text).isEmpty())
                .findFirst()
                .map(text -> "source range \"" + text + "\" is not a CIDR");
    }

    /** The name of a Service's file and sections. A DNS label has no dot, so it is unique. */
    static String name(Service service) {
        var parts = List.of(service.getMetadata().getNamespace(), service.getMetadata().getName());
        for (String part : parts) {
            if (!Names.dns1123Label(part).isEmpty()) {
                throw new IllegalArgumentException("\"" + part + "\" is not a DNS label");
            }
        }
        return String.join(".", parts);
    }

    /** For a Service without an objection. */
    static String text(Service service, List<String> addresses, List<Node> nodes) {
        ServiceSpec spec = service.getSpec();
        boolean v4 = Services.families(service).getFirst().equals(Services.IPV4);
        List<IpAddress> backends =
                nodes.stream()
                        .flatMap(node ->
                                BalancedNodes.addresses(node).stream()
                                        .filter(address -> address.isV4() == v4)
                                        .limit(1))
                        .distinct()
                        .toList();
        var text = new StringBuilder(HEADER + DEFAULTS);
        for (ServicePort port : spec.getPorts()) {
            text.append("\nlisten " + name(service) + "." + port.getPort() + "\n");
            for (String address : addresses) {
                text.append(bind(address) + port.getPort() + "\n");
            }
            text.append(options(service));
            for (IpAddress node : backends) {
                text.append(
                        "  server %s %s check%s\n"
                                .formatted(
                                        node.canonical(),
                                        host(node) + port.getNodePort(),
                                        hasHealthCheck(spec)
                                                ? " port " + spec.getHealthCheckNodePort()
                                                : ""));
            }
        }
        return text.toString();
    }

    private static String options(Service service) {
        ServiceSpec spec = service.getSpec();
        List<String> ranges = SourceRanges.of(service);
        var text = new StringBuilder();
        for (String range : ranges) {
            text.append("  acl allowed src " + IpRange.find(range).orElseThrow().masked() + "\n");
        }
        if (!ranges.isEmpty()) {
            text.append("  tcp-request connection reject unless allowed\n");
        }
        if (hasHealthCheck(spec)) {
            text.append("  option httpchk GET /healthz\n");
        }
        return text
                + "  balance "
                + ("ClientIP".equals(spec.getSessionAffinity()) ? "source" : "roundrobin")
                + "\n";
    }

    private static boolean hasHealthCheck(ServiceSpec spec) {
        return "Local".equals(spec.getExternalTrafficPolicy())
                && Objects.requireNonNullElse(spec.getHealthCheckNodePort(), 0) > 0;
    }

    /** Whether a text that this class has written listens at an address and port. */
    static boolean listensAt(String text, String address, int port) {
        return text.contains(bind(address) + port + "\n");
    }

    /** Whether a text comes from this class, and listens at any port of an address. */
    static boolean listensAt(String text, String address) {
        String line = Pattern.quote(bind(address)) + "\\d+\n";
        return text.startsWith(HEADER) && Pattern.compile(line).matcher(text).find();
    }

    private static String bind(String address) {
        return "  bind " + host(IpAddress.find(address).orElseThrow());
    }

    /** HAProxy takes the last colon for the start of the port. */
    private static String host(IpAddress address) {
        return (address.isV4() ? "ipv4@" : "ipv6@") + address.canonical() + ":";
    }
}
