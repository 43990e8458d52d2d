package io.trireme.controllers.certificates;

import java.time.Instant;
import java.util.Set;

/** The cluster's authority for clients and kubelets. Any thread may use it. */
public interface CertificateSigner {
    /** The end of the authority's own certificate; nothing it signs lives longer. */
    Instant validUntil();

    /** The names and addresses in this CA's certificates for API servers, as far as known. */
    default Set<String> apiServerHosts() {
        return Set.of();
    }

    /**
     * Makes a certificate with the subject, alternative names and key of a request, and nothing
     * else that the request asks for.
     *
     * @param request PKCS #10 in PEM, whose signature the API server has checked
     * @return PEM
     */
    String sign(byte[] request, CertificateTerms terms);
}
