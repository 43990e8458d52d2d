package io.trireme.apiserver.registry.admission;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;

import tools.jackson.databind.JsonNode;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The check of the permission to give a Service an external IP. Every node diverts its traffic for
 * that address and port, such as a node's SSH port or a registry (CVE-2020-8554). A Service keeps
 * what it has, and the web ports of a node's address need no permission.
 */
final class ExternalIpAccess implements Admission {
    private static final Set<Long> WEB_PORTS = Set.of(80L, 443L);

    private record Port(long number, String protocol) {}

    private final Authorizer authorizer;
    private final ObjectReader reader;

    ExternalIpAccess(Authorizer authorizer, ObjectReader reader) {
        this.authorizer = authorizer;
        this.reader = reader;
    }

    @Override
    public void admit(AdmissionRequest request) {
        if (!request.creates("", "services") && !request.updates("", "services")) {
            return;
        }
        JsonNode service = request.object().orElseThrow();
        Set<String> addresses = addresses(service);
        Set<Port> ports = ports(service);
        Set<String> newAddresses = addresses(service);
        Set<Port> newPorts = ports(service);
        request.before().map(ExternalIpAccess::addresses).ifPresent(newAddresses::removeAll);
        request.before().map(ExternalIpAccess::ports).ifPresent(newPorts::removeAll);
        if (addresses.isEmpty()
                || (newAddresses.isEmpty() && newPorts.isEmpty())
                || isAllowed(request)) {
            return;
        }
        Set<String> nodes = nodeAddresses();
        Optional<String> denied =
                findDenied(newAddresses, ports, nodes)
                        .or(() -> findDenied(addresses, newPorts, nodes));
        if (denied.isPresent()) {
            throw request.forbidden(
                    "spec.externalIPs would divert the cluster's traffic to %s; that needs the cluster-wide permission to create services/externalips, except for ports 80 and 443 of a node's address"
                            .formatted(denied.get()));
        }
    }

    /** It takes linear time, since both sets may be large. */
    private static Optional<String> findDenied(
            Set<String> addresses, Set<Port> ports, Set<String> nodes) {
        Optional<Port> anyPort = ports.stream().findFirst();
        Optional<Port> otherPort =
                ports.stream().filter(port -> !WEB_PORTS.contains(port.number())).findFirst();
        return addresses.stream()
                .flatMap(address ->
                        (nodes.contains(address) ? otherPort : anyPort)
                                .map(port -> address + " port " + port.number()).stream())
                .findFirst();
    }

    /** The namespace is left out, so that a namespace's own roles cannot grant it. */
    private boolean isAllowed(AdmissionRequest request) {
        var attributes =
                new Attributes(
                        request.user(), "create", true, "", "", "services", "externalips", "", "");
        return authorizer.decide(attributes).allowed();
    }

    private Set<String> nodeAddresses() {
        return reader.stream(new GroupResource("", "nodes"), "")
                .flatMap(node -> Fields.objects(node, "status", "addresses").stream())
                .map(address -> Fields.text(address, "address"))
                .collect(Collectors.toSet());
    }

    private static Set<String> addresses(JsonNode service) {
        return new LinkedHashSet<>(Fields.strings(service, "spec", "externalIPs"));
    }

    private static Set<Port> ports(JsonNode service) {
        return Fields.objects(service, "spec", "ports").stream()
                .map(port -> new Port(Fields.number(port, "port"), Fields.text(port, "protocol")))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
