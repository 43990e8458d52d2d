package io.trireme.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.trireme.api.names.Names;
import io.trireme.api.nodeclaim.KeyProof;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.pod.Timestamps;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import javax.security.auth.x500.X500Principal;

/**
 * The facts of a CSR for a node's client certificate that decide who gets the name.
 *
 * @param renewal whether the node itself has sent it
 * @param credentialTime the latest possible {@code notBefore} of the node's certificate that the
 *     caller holds; empty if it has shown none
 * @param mayTakeOver whether the caller's token was created for this name
 * @param shared whether the caller runs beside the node's kubelet
 */
record NodeClientRequest(
        String uid,
        String node,
        boolean renewal,
        Optional<Instant> credentialTime,
        boolean mayTakeOver,
        boolean shared) {
    private static final String USER_PREFIX = "system:node:";

    /** Empty for other requests, and for a name that no Node can have. */
    static Optional<NodeClientRequest> find(CertificateSigningRequest request, String casPem) {
        var spec = request.getSpec();
        var metadata = request.getMetadata();
        if (!ApprovalPlan.KUBELET_SIGNER.equals(spec.getSignerName())) {
            return Optional.empty();
        }
        String user = RequestedCertificate.of(request).commonName();
        String node = user.startsWith(USER_PREFIX) ? user.substring(USER_PREFIX.length()) : "";
        if (!Names.dns1123Subdomain(node).isEmpty()) {
            return Optional.empty();
        }
        boolean renewal = user.equals(spec.getUsername());
        var subject = new X500Principal("CN=" + user + ",O=system:nodes");
        Optional<Instant> credentialTime =
                renewal
                        ? findSenderTime(request)
                        : KeyProof.verify(spec.getRequest(), metadata.getAnnotations(), casPem)
                                .filter(previous ->
                                        previous.getSubjectX500Principal().equals(subject))
                                .map(previous -> previous.getNotBefore().toInstant());
        return Optional.of(
                new NodeClientRequest(
                        metadata.getUid(),
                        node,
                        renewal,
                        credentialTime,
                        spec.getGroups().contains(NodeClaim.tokenGroup(node)),
                        metadata.getAnnotations().containsKey(NodeClaim.SHARED_ANNOTATION)));
    }

    /** If a stored CSR does not record its sender's certificate, its own age is the limit. */
    private static Optional<Instant> findSenderTime(CertificateSigningRequest request) {
        List<String> recorded =
                request.getSpec().getExtra().getOrDefault(NodeClaim.ISSUED_EXTRA, List.of());
        return recorded.isEmpty()
                ? Timestamps.parse(request.getMetadata().getCreationTimestamp())
                        .map(sent -> sent.minus(SigningPlan.BACKDATE))
                : Timestamps.parse(recorded.getFirst());
    }
}
