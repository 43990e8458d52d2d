package io.trireme.node.agent;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestCondition;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ResourceClient;
import io.trireme.common.loop.Backoff;
import io.trireme.common.pem.Pem;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The client side of the CertificateSigningRequest API. */
final class CertificateRequests {
    private static final Logger log = LoggerFactory.getLogger(CertificateRequests.class);
    private static final Duration POLL_MIN = Duration.ofMillis(50);
    private static final Duration POLL_MAX = Duration.ofSeconds(5);

    /** A request that takes longer is not being approved and signed automatically. */
    private static final Duration USUAL_WAIT = Duration.ofSeconds(15);

    private CertificateRequests() {}

    /**
     * Generates a key, requests a certificate for it and waits until that is issued.
     *
     * @throws IOException if the request is denied, fails, is deleted or is pending at the deadline
     * @throws ApiClientException if the server rejects a call
     */
    static Credential obtain(ApiClient client, NodeCertificate wanted, Deadline deadline)
            throws IOException, InterruptedException {
        return obtain(client, wanted, deadline, _ -> Map.of());
    }

    /**
     * As above, with annotations that depend on {@code spec.request}.
     *
     * @throws AgentConfigException if the node's name belongs to another machine
     */
    static Credential obtain(
            ApiClient client,
            NodeCertificate wanted,
            Deadline deadline,
            Function<String, Map<String, String>> annotations)
            throws IOException, InterruptedException {
        var requests = client.resource(CertificateSigningRequest.class);
        KeyPair key = NodeCertificate.generateKey();
        var request = wanted.request(key);
        var all = new TreeMap<>(request.getMetadata().getAnnotations());
        all.putAll(annotations.apply(request.getSpec().getRequest()));
        request.getMetadata().setAnnotations(all);
        String name = request.getMetadata().getName();
        Retries.until(deadline, "request a certificate", () -> create(requests, request));
        var backoff = new Backoff(POLL_MIN, POLL_MAX);
        var warning = Optional.of(Deadline.in(USUAL_WAIT));
        while (true) {
            deadline.sleep(backoff.next());
            var current =
                    Retries.until(deadline, "read CSR " + name, () -> requests.find("", name))
                            .orElseThrow(() -> new IOException("CSR " + name + " was deleted"));
            Optional<Credential> issued = findIssued(current, key);
            if (issued.isPresent()) {
                return issued.get();
            }
            if (deadline.passed()) {
                throw new IOException(whyPending(current));
            }
            if (warning.filter(Deadline::passed).isPresent()) {
                warning = Optional.empty();
                log.atWarn()
                        .addKeyValue("certificate", wanted.purpose())
                        .addKeyValue("reason", whyPending(current))
                        .log("waiting for a certificate");
            }
        }
    }

    private static CertificateSigningRequest create(
            ResourceClient<CertificateSigningRequest> requests, CertificateSigningRequest request)
            throws InterruptedException {
        try {
            return requests.create(request);
        } catch (ApiClientException e) {
            if (e.isAlreadyExists()) {
                return request; // An earlier attempt succeeded and its response was lost.
            }
            throw e;
        }
    }

    private static Optional<Credential> findIssued(CertificateSigningRequest request, KeyPair key)
            throws IOException {
        String name = "CSR " + request.getMetadata().getName();
        var failure = findCondition(request, "Denied").or(() -> findCondition(request, "Failed"));
        if (failure.isPresent()) {
            if (NodeClaim.NAME_IN_USE.equals(failure.get().getReason())) {
                throw new AgentConfigException(failure.get().getMessage());
            }

            throw new IOException(
                    name + " is " + failure.get().getType() + ": " + failure.get().getMessage());
        }
        String base64 = request.getStatus() == null ? null : request.getStatus().getCertificate();
        if (base64 == null || base64.isEmpty()) {
            return Optional.empty();
        }
        var chain = Pem.certificates(Base64.getDecoder().decode(base64));
        if (!Arrays.equals(
                chain.getFirst().getPublicKey().getEncoded(), key.getPublic().getEncoded())) {
            throw new IOException("the certificate in " + name + " is for another key");
        }
        return Optional.of(new Credential(chain, key.getPrivate()));
    }

    private static String whyPending(CertificateSigningRequest request) {
        String name = request.getMetadata().getName();
        return findCondition(request, "Approved").isPresent()
                ? "CSR "
                        + name
                        + " is approved but not signed; every server needs ca.key in its pki-dir"
                : "CSR "
                        + name
                        + " is not approved; check it, then run: kubectl certificate approve "
                        + name;
    }

    private static Optional<CertificateSigningRequestCondition> findCondition(
            CertificateSigningRequest request, String type) {
        return Stream.ofNullable(request.getStatus())
                .flatMap(status -> status.getConditions().stream())
                .filter(condition -> type.equals(condition.getType()))
                .findFirst();
    }
}
