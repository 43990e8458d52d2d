package io.trireme.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.trireme.api.pod.Timestamps;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * What approves a request of a kubelet for its client certificate: who asks may create the
 * subresource.
 *
 * @param subresource of {@code certificatesigningrequests}
 * @param message of the condition
 */
record ApprovalPlan(String subresource, String message) {
    static final String AUTO_APPROVED = "AutoApproved";
    static final String KUBELET_SIGNER = "kubernetes.io/kube-apiserver-client-kubelet";

    private static final ApprovalPlan SELF_NODE_CLIENT =
            new ApprovalPlan(
                    "selfnodeclient",
                    "Auto approving self kubelet client certificate after SubjectAccessReview.");
    private static final ApprovalPlan NODE_CLIENT =
            new ApprovalPlan(
                    "nodeclient",
                    "Auto approving kubelet client certificate after SubjectAccessReview.");

    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1000);

    /** The ways to approve a request, in order; none for what people have to decide. */
    static List<ApprovalPlan> of(CertificateSigningRequest request) {
        if (RequestStates.is(request, RequestStates.APPROVED)
                || RequestStates.is(request, RequestStates.DENIED)
                || RequestStates.certificate(request).isPresent()
                || !KUBELET_SIGNER.equals(request.getSpec().getSignerName())) {
            return List.of();
        }
        var asked = RequestedCertificate.of(request);
        if (asked.kubeletClientFault().isPresent()) {
            return List.of();
        }
        return asked.commonName().equals(request.getSpec().getUsername())
                ? List.of(SELF_NODE_CLIENT, NODE_CLIENT)
                : List.of(NODE_CLIENT);
    }

    CertificateSigningRequest approve(CertificateSigningRequest request) {
        return RequestStates.with(request, RequestStates.APPROVED, AUTO_APPROVED, message);
    }

    /**
     * When to ask again for a request that was not allowed, since no event tells of a new right:
     * after as long as it has waited.
     */
    static Duration pause(CertificateSigningRequest request, Instant now) {
        var waited =
                Timestamps.parse(request.getMetadata().getCreationTimestamp())
                        .map(since -> Duration.between(since, now))
                        .orElse(PAUSE_MIN);
        if (waited.compareTo(PAUSE_MIN) < 0) {
            return PAUSE_MIN;
        }
        return waited.compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : waited;
    }
}
