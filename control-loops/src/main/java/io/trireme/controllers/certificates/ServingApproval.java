package io.trireme.controllers.certificates;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import io.trireme.api.names.IpRange;
import io.trireme.client.ApiClient;
import io.trireme.client.ListOptions;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.loop.LeaderTerm;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The approval of node agents' serving certificates. Requests are rare, so it reads the Node, the
 * API servers' endpoints and the Service ranges from the API each time.
 */
final class ServingApproval {
    private static final Logger log = LoggerFactory.getLogger(ServingApproval.class);

    private final Informer<Service> services;
    private final Supplier<Set<String>> knownApiServerHosts;

    ServingApproval(Informer<Service> services, Supplier<Set<String>> knownApiServerHosts) {
        this.services = services;
        this.knownApiServerHosts = knownApiServerHosts;
    }

    /** Approves a request, or returns when to check it again. It never denies one. */
    Optional<Duration> reconcile(CertificateSigningRequest request, LeaderTerm term)
            throws InterruptedException {
        ApiClient client = term.client();
        var plan =
                new ServingApprovalPlan(
                        nodeAddresses(client, ServingApprovalPlan.nodeName(request)),
                        apiServerHosts(client),
                        serviceRanges(client),
                        serviceNames());
        Optional<String> objection = plan.findObjection(request);
        if (objection.isPresent()) {
            log.atInfo()
                    .addKeyValue("request", request.getMetadata().getName())
                    .addKeyValue("reason", objection.get())
                    .log("serving certificate request needs manual approval");
            return Optional.of(ApprovalPlan.pause(request, term.clock().instant()));
        }
        CertificateSigningRequest _ =
                client.resource(CertificateSigningRequest.class)
                        .updateSubresource(ServingApprovalPlan.approve(request), "approval");
        return Optional.empty();
    }

    private static List<String> nodeAddresses(ApiClient client, String name)
            throws InterruptedException {
        return client.resource(Node.class).find("", name).map(Node::getStatus).stream()
                .flatMap(status -> status.getAddresses().stream())
                .map(NodeAddress::getAddress)
                .filter(Objects::nonNull)
                .toList();
    }

    private List<String> apiServerHosts(ApiClient client) throws InterruptedException {
        var endpoints =
                client.resource(EndpointSlice.class)
                        .find("default", "kubernetes")
                        .map(EndpointSlice::getEndpoints)
                        .orElse(List.of());
        return Stream.concat(
                        knownApiServerHosts.get().stream(),
                        endpoints.stream().flatMap(endpoint -> endpoint.getAddresses().stream()))
                .toList();
    }

    private static List<IpRange> serviceRanges(ApiClient client) throws InterruptedException {
        return client.resource(ServiceCIDR.class).list("", ListOptions.ALL).items().stream()
                .flatMap(cidr -> cidr.getSpec().getCidrs().stream())
                .flatMap(text -> IpRange.find(text).stream())
                .toList();
    }

    private Set<String> serviceNames() {
        return services.list().stream()
                .map(Service::getMetadata)
                .flatMap(meta ->
                        Stream.of(meta.getName(), meta.getName() + "." + meta.getNamespace()))
                .collect(Collectors.toSet());
    }
}
