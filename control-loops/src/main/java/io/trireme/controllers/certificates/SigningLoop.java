package io.trireme.controllers.certificates;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestBuilder;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Signs approved requests, and reports those that this server cannot sign. */
public final class SigningLoop {
    public static final String NAME = "certificatesigningrequest-signing-controller";

    private static final Logger log = LoggerFactory.getLogger(SigningLoop.class);

    /** Events expire after an hour. */
    private static final Duration REMINDER = Duration.ofMinutes(30);

    /** When each request that cannot be signed is reported next, by the steady clock. */
    private final Map<ObjectKey, Instant> reports = new ConcurrentHashMap<>();

    private final Informer<CertificateSigningRequest> cache;
    private final Optional<CertificateSigner> signer;
    private final String server;
    private final Supplier<String> casPem;
    private final LeaderTerm term;
    private final ResourceClient<CertificateSigningRequest> requests;

    private SigningLoop(
            Informer<CertificateSigningRequest> cache,
            Optional<CertificateSigner> signer,
            String server,
            Supplier<String> casPem,
            LeaderTerm term) {
        this.casPem = casPem;
        this.server = server;
        this.cache = cache;
        this.signer = signer;
        this.term = term;
        this.requests = term.client().resource(CertificateSigningRequest.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            Informer<CertificateSigningRequest> cache,
            Optional<CertificateSigner> signer,
            String server,
            Supplier<String> casPem,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        cache.addHandler(Handlers.each(request -> queue.add(ObjectKey.of(request))));
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> new SigningLoop(cache, signer, server, casPem, term)::reconcile);
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        Optional<CertificateSigningRequest> cached = cache.find(key);
        Instant now = term.clock().instant();
        Optional<SigningObstacle> obstacle =
                cached.flatMap(request ->
                        SigningObstacle.find(
                                request, server, signer.map(CertificateSigner::validUntil), now));
        if (obstacle.isPresent()) {
            return Optional.of(report(key, cached.get(), obstacle.get()));
        }
        reports.remove(key);
        if (cached.isPresent() && signer.isPresent()) {
            CertificateSigningRequest request = cached.get();
            switch (SigningPlan.of(request, signer.get().validUntil(), now)) {
                case SigningPlan.Leave() -> {}
                case SigningPlan.Refuse(var message) ->
                        fail(request, "SignerValidationFailure", message);
                case SigningPlan.Sign(var terms) -> {
                    Optional<NodeClientRequest> node =
                            NodeClientRequest.find(request, casPem.get());
                    if (node.isPresent()) {
                        return signForNode(request, node.get(), terms);
                    }
                    sign(request, terms);
                }
            }
        }
        return Optional.empty();
    }

    /** Records the certificate in the node's claim first, so that it cannot escape revocation. */
    private Optional<Duration> signForNode(
            CertificateSigningRequest request, NodeClientRequest asked, CertificateTerms terms)
            throws InterruptedException {
        var claim = StoredClaim.read(term, asked.node());
        // The name may have been taken since the approval. An operator's approval stands.
        boolean automatic =
                RequestStates.condition(request, RequestStates.APPROVED)
                        .filter(approval -> ApprovalPlan.AUTO_APPROVED.equals(approval.getReason()))
                        .isPresent();
        Optional<String> objection = claim.plan().findObjection(asked);
        if (automatic && objection.isPresent()) {
            fail(request, NodeClaim.NAME_IN_USE, objection.get());
            return Optional.empty();
        }
        NodeClaim next = claim.plan().afterSigning(asked);
        Instant notBefore = claim.plan().notBefore(next);
        if (notBefore.isAfter(term.clock().instant())) {
            term.events()
                    .warning(
                            request,
                            "ClaimInFuture",
                            "ConfigMap "
                                    + StoredClaim.key(asked.node())
                                    + " has a time in the future; check the servers' clocks, then delete it");
            return Optional.of(SigningPlan.BACKDATE);
        }
        claim.write(term, next);
        sign(request, new CertificateTerms(notBefore, terms.notAfter(), terms.usages()));
        return Optional.empty();
    }

    private void fail(CertificateSigningRequest request, String reason, String message)
            throws InterruptedException {
        CertificateSigningRequest _ =
                requests.updateStatus(
                        RequestStates.with(request, RequestStates.FAILED, reason, message));
    }

    /** Returns the time until the next report. */
    private Duration report(
            ObjectKey key, CertificateSigningRequest request, SigningObstacle obstacle) {
        Instant now = term.steady().instant();
        Instant due = reports.computeIfAbsent(key, _ -> now.plus(obstacle.patience()));
        if (now.isBefore(due)) {
            return Duration.between(now, due);
        }
        reports.put(key, now.plus(REMINDER));
        term.events().warning(request, obstacle.reason(), obstacle.message());
        log.atWarn()
                .addKeyValue("request", request.getMetadata().getName())
                .addKeyValue("reason", obstacle.message())
                .log("approved certificate signing request is not signed");
        return REMINDER;
    }

    private void sign(CertificateSigningRequest request, CertificateTerms terms)
            throws InterruptedException {
        String certificate = signer.orElseThrow().sign(RequestedCertificate.pem(request), terms);
        CertificateSigningRequest _ =
                requests.updateStatus(
                        new CertificateSigningRequestBuilder(request)
                                .editOrNewStatus()
                                .withCertificate(
                                        Base64.getEncoder()
                                                .encodeToString(certificate.getBytes(US_ASCII)))
                                .endStatus()
                                .build());
        log.atInfo()
                .addKeyValue("request", request.getMetadata().getName())
                .addKeyValue("signer", request.getSpec().getSignerName())
                .addKeyValue("until", terms.notAfter())
                .log("certificate signed");
    }
}
