package io.trireme.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.trireme.api.pod.Timestamps;
import io.trireme.common.pem.Pem;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** How long requests are kept; the ages are Kubernetes'. */
final class CleaningPlan {
    /** Of what was signed, denied or refused, since then. */
    private static final Duration DECIDED_AGE_MAX = Duration.ofHours(1);

    /**
     * Of what nobody has decided on since it was made, or nobody has signed since it was approved.
     */
    private static final Duration WAITING_AGE_MAX = Duration.ofHours(24);

    private CleaningPlan() {}

    /** When a request may go; empty if it says too little of itself to tell. */
    static Optional<Instant> removalOf(CertificateSigningRequest request) {
        Optional<byte[]> certificate = RequestStates.certificate(request);
        if (RequestStates.conditions(request).isEmpty()) {
            return Timestamps.parse(request.getMetadata().getCreationTimestamp())
                    .map(made -> made.plus(WAITING_AGE_MAX));
        }
        return Stream.of(
                        since(request, RequestStates.DENIED, DECIDED_AGE_MAX),
                        since(request, RequestStates.FAILED, DECIDED_AGE_MAX),
                        since(
                                request,
                                RequestStates.APPROVED,
                                certificate.isPresent() ? DECIDED_AGE_MAX : WAITING_AGE_MAX),
                        certificate.flatMap(CleaningPlan::endOf))
                .flatMap(Optional::stream)
                .min(Instant::compareTo);
    }

    private static Optional<Instant> since(
            CertificateSigningRequest request, String type, Duration age) {
        return RequestStates.condition(request, type)
                .flatMap(condition -> Timestamps.parse(condition.getLastUpdateTime()))
                .map(at -> at.plus(age));
    }

    /** Of an external signer's certificate only the form of PEM was checked. */
    private static Optional<Instant> endOf(byte[] pem) {
        try {
            return Optional.of(Pem.certificates(pem).getFirst().getNotAfter().toInstant());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
