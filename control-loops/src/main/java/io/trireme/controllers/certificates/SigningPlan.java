package io.trireme.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.trireme.api.nodeclaim.NodeClaim;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** What becomes of a request. */
sealed interface SigningPlan {
    /** Not approved, done already, or another signer's. */
    record Leave() implements SigningPlan {}

    /** Its signer must not sign it, whoever approved it. */
    record Refuse(String message) implements SigningPlan {}

    record Sign(CertificateTerms terms) implements SigningPlan {}

    /** How long a certificate lives at most, and if its request does not say. */
    Duration LIFETIME = Duration.ofDays(365);

    Duration LIFETIME_MIN = Duration.ofMinutes(10);

    /** Certificates are valid since so long ago, for clients whose clock is late. */
    Duration BACKDATE = NodeClaim.BACKDATE;

    /** Shorter lives do not end earlier for having begun earlier. */
    Duration SHORT = Duration.ofHours(8);

    /**
     * @param authorityEnd the end of the authority's own certificate
     * @throws IllegalStateException when there is no valid authority any more
     */
    static SigningPlan of(CertificateSigningRequest request, Instant authorityEnd, Instant now) {
        if (!awaitsCertificate(request)) {
            return new Leave();
        }
        Optional<String> fault;
        switch (request.getSpec().getSignerName()) {
            case "kubernetes.io/kube-apiserver-client" ->
                    fault = RequestedCertificate.of(request).clientFault();
            case "kubernetes.io/kube-apiserver-client-kubelet" ->
                    fault = RequestedCertificate.of(request).kubeletClientFault();
            case "kubernetes.io/kubelet-serving" ->
                    fault = RequestedCertificate.of(request).kubeletServingFault();
            case "kubernetes.io/legacy-unknown" -> fault = Optional.empty();
            default -> {
                return new Leave();
            }
        }
        return fault.isPresent()
                ? new Refuse(fault.get())
                : new Sign(terms(request, authorityEnd, now));
    }

    static boolean awaitsCertificate(CertificateSigningRequest request) {
        return RequestStates.is(request, RequestStates.APPROVED)
                && !RequestStates.is(request, RequestStates.DENIED)
                && !RequestStates.is(request, RequestStates.FAILED)
                && RequestStates.certificate(request).isEmpty();
    }

    private static CertificateTerms terms(
            CertificateSigningRequest request, Instant authorityEnd, Instant now) {
        if (!now.isBefore(authorityEnd)) {
            throw new IllegalStateException(
                    "the cluster CA's certificate expired at "
                            + authorityEnd
                            + "; nothing can be signed");
        }
        Duration lifetime = lifetime(request.getSpec().getExpirationSeconds());
        Instant end =
                lifetime.compareTo(SHORT) < 0
                        ? now.plus(lifetime)
                        : now.plus(lifetime).minus(BACKDATE);
        return new CertificateTerms(
                now.minus(BACKDATE),
                end.isBefore(authorityEnd) ? end : authorityEnd,
                request.getSpec().getUsages());
    }

    private static Duration lifetime(Integer seconds) {
        if (seconds == null || seconds > LIFETIME.toSeconds()) {
            return LIFETIME;
        }
        return seconds < LIFETIME_MIN.toSeconds() ? LIFETIME_MIN : Duration.ofSeconds(seconds);
    }
}
