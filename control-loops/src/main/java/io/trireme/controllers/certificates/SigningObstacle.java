package io.trireme.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * The cause that keeps this server from signing an approved request. It is reported as an Event and
 * not as a Failed condition, which is final: the request is signed once the cause is gone.
 *
 * @param patience how long the request may wait before that is worth an Event
 */
record SigningObstacle(String reason, String message, Duration patience) {
    private static final Set<String> BUILT_IN =
            Set.of(
                    "kubernetes.io/kube-apiserver-client",
                    "kubernetes.io/kube-apiserver-client-kubelet",
                    "kubernetes.io/kubelet-serving",
                    "kubernetes.io/legacy-unknown");

    private static final Duration EXTERNAL_SIGNER_WAIT = Duration.ofMinutes(1);

    /**
     * @param caExpiry empty if this server lacks the CA's key
     */
    static Optional<SigningObstacle> find(
            CertificateSigningRequest request,
            String server,
            Optional<Instant> caExpiry,
            Instant now) {
        if (!SigningPlan.awaitsCertificate(request)) {
            return Optional.empty();
        }
        String signer = request.getSpec().getSignerName();
        if (!BUILT_IN.contains(signer)) {
            return Optional.of(
                    new SigningObstacle(
                            "ExternalSigner",
                            "the request is approved, but no server signs for "
                                    + signer
                                    + "; it waits for an external signer",
                            EXTERNAL_SIGNER_WAIT));
        }
        if (caExpiry.isEmpty()) {
            return Optional.of(
                    new SigningObstacle(
                            "SigningKeyMissing",
                            "the request is approved, but "
                                    + server
                                    + ", which leads the controller manager, has no ca.key in its pki-dir; copy it to every server and restart them",
                            Duration.ZERO));
        }
        return caExpiry.filter(expiry -> !now.isBefore(expiry))
                .map(expiry ->
                        new SigningObstacle(
                                "CAExpired",
                                "the request is approved, but the cluster's CA expired at "
                                        + expiry,
                                Duration.ZERO));
    }
}
