package io.trireme.server.roles;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.common.pem.Pem;
import io.trireme.controllers.certificates.CertificateSigner;
import io.trireme.controllers.certificates.CertificateTerms;
import io.trireme.operations.certificates.UserRecords;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.util.Set;

/** A signer that records the client certificates that it issues to users. */
record RecordingSigner(CertificateSigner signer, UserRecords records) implements CertificateSigner {
    private static final Logger log = LoggerFactory.getLogger(RecordingSigner.class);

    @Override
    public Set<String> apiServerHosts() {
        return signer.apiServerHosts();
    }

    @Override
    public Instant validUntil() {
        return signer.validUntil();
    }

    /** A revocation does not depend on the record, so a failure to write it stops nothing. */
    @Override
    public String sign(byte[] request, CertificateTerms terms) {
        String issued = signer.sign(request, terms);
        try {
            if (terms.usages().contains("client auth")) {
                records.add(Pem.certificates(issued.getBytes(UTF_8)).getFirst());
            }
        } catch (ApiClientException | ApiUnreachableException e) {
            log.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("a user's certificate was issued, but not recorded");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return issued;
    }
}
