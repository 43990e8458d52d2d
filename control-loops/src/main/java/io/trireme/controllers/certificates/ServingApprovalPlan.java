package io.trireme.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.api.names.Names;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.pem.CertificateRequest;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The rules for approving a node agent's serving certificate. A node reports its own addresses, so
 * they alone prove nothing: the certificate must also not be valid for an API server or a Service.
 *
 * @param nodeAddresses from the status of the requesting node
 * @param apiServerHosts names and addresses
 * @param serviceNames each Service as {@code NAME} and {@code NAME.NAMESPACE}
 */
record ServingApprovalPlan(
        Collection<String> nodeAddresses,
        Collection<String> apiServerHosts,
        List<IpRange> serviceRanges,
        Set<String> serviceNames) {
    private static final String NODE_PREFIX = "system:node:";

    /** Whether this is a pending, opted-in request of a node for its own serving certificate. */
    static boolean applies(CertificateSigningRequest request) {
        var spec = request.getSpec();
        var annotations = request.getMetadata().getAnnotations();
        if (!"kubernetes.io/kubelet-serving".equals(spec.getSignerName())
                || annotations == null
                || !"true".equals(annotations.get(NodeAgentNames.AUTO_APPROVE_ANNOTATION))
                || !RequestStates.conditions(request).isEmpty()
                || RequestStates.certificate(request).isPresent()) {
            return false;
        }
        var asked = RequestedCertificate.of(request);
        return asked.kubeletServingFault().isEmpty()
                && asked.commonName().equals(spec.getUsername())
                && Names.dns1123Subdomain(nodeName(request)).isEmpty()
                && spec.getGroups() != null
                && spec.getGroups().contains("system:nodes");
    }

    static String nodeName(CertificateSigningRequest request) {
        return request.getSpec().getUsername().substring(NODE_PREFIX.length());
    }

    static CertificateSigningRequest approve(CertificateSigningRequest request) {
        return RequestStates.with(
                request,
                RequestStates.APPROVED,
                "AutoApproved",
                "Auto approving kubelet serving certificate for the Node's own addresses.");
    }

    /** The reason to leave a request to an operator; empty if it can be approved. */
    Optional<String> findObjection(CertificateSigningRequest request) {
        var hosts = CertificateRequest.parse(RequestedCertificate.pem(request)).findHosts();
        if (hosts.isEmpty()) {
            return Optional.of("it has a name that is neither a host name nor an IP address");
        }
        String kubeletName = NodeAgentNames.kubeletName(nodeName(request));
        return hosts.get().stream()
                .filter(host ->
                        !host.equalsIgnoreCase(kubeletName) || contains(apiServerHosts, host))
                .flatMap(host -> findObjection(host).stream())
                .findFirst();
    }

    Optional<String> findObjection(String host) {
        if (!contains(nodeAddresses, host)) {
            return Optional.of(host + " is not among the Node's addresses");
        }
        if (host.toLowerCase(Locale.ROOT).contains(NodeAgentNames.KUBELET_DOMAIN)) {
            return Optional.of(host + " is reserved for another node");
        }
        if (contains(apiServerHosts, host)) {
            return Optional.of(host + " belongs to an API server");
        }
        if (IpAddress.find(host)
                .filter(ip -> serviceRanges.stream().anyMatch(range -> range.holds(ip)))
                .isPresent()) {
            return Optional.of(host + " is in a Service range");
        }
        if (serviceNames.contains(host) || (host + ".").contains(".svc.")) {
            return Optional.of(host + " is a Service's name");
        }
        return Optional.empty();
    }

    private static boolean contains(Collection<String> hosts, String canonicalHost) {
        return hosts.stream()
                .map(host -> IpAddress.find(host).map(IpAddress::canonical).orElse(host))
                .anyMatch(canonicalHost::equalsIgnoreCase);
    }
}
