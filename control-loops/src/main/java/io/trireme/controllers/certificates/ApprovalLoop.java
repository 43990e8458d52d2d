package io.trireme.controllers.certificates;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Approves what kubelets ask for, if they may. */
public final class ApprovalLoop {
    public static final String NAME = "certificatesigningrequest-approving-controller";

    private final Informer<CertificateSigningRequest> cache;
    private final LeaderTerm term;
    private final ResourceClient<CertificateSigningRequest> requests;

    private final ServingApproval serving;
    private final Supplier<String> casPem;

    private ApprovalLoop(
            Informer<CertificateSigningRequest> cache,
            ServingApproval serving,
            Supplier<String> casPem,
            LeaderTerm term) {
        this.casPem = casPem;
        this.serving = serving;
        this.cache = cache;
        this.term = term;
        this.requests = term.client().resource(CertificateSigningRequest.class);
    }

    /**
     * The controller, watching from now on.
     *
     * @param signer knows the API servers' names, which no node may get
     */
    public static ControlLoop of(
            Informer<CertificateSigningRequest> cache,
            Informer<Service> services,
            Optional<CertificateSigner> signer,
            Supplier<String> casPem,
            int workers,
            MetricRegistry metrics) {
        var serving =
                new ServingApproval(
                        services,
                        () -> signer.map(CertificateSigner::apiServerHosts).orElse(Set.of()));
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        cache.addHandler(Handlers.each(request -> queue.add(ObjectKey.of(request))));
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> new ApprovalLoop(cache, serving, casPem, term)::reconcile);
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        Optional<CertificateSigningRequest> cached = cache.find(key);
        if (cached.isEmpty()) {
            return Optional.empty();
        }
        CertificateSigningRequest request = cached.get();
        if (ServingApprovalPlan.applies(request)) {
            return serving.reconcile(request, term);
        }
        List<ApprovalPlan> plans = ApprovalPlan.of(request);
        for (ApprovalPlan plan : plans) {
            if (AccessReview.allows(term.client(), request.getSpec(), plan.subresource())) {
                CertificateSigningRequest _ =
                        requests.updateSubresource(decide(request, plan), "approval");
                return Optional.empty();
            }
        }
        return plans.isEmpty()
                ? Optional.empty()
                : Optional.of(ApprovalPlan.pause(request, term.clock().instant()));
    }

    /**
     * Denies a request for a name in use: if it waited, it would get the name once that is free.
     */
    private CertificateSigningRequest decide(CertificateSigningRequest request, ApprovalPlan plan)
            throws InterruptedException {
        Optional<NodeClientRequest> asked = NodeClientRequest.find(request, casPem.get());
        Optional<String> objection =
                asked.isEmpty()
                        ? Optional.empty()
                        : StoredClaim.read(term, asked.get().node())
                                .plan()
                                .findObjection(asked.get());
        return objection
                .map(why ->
                        RequestStates.with(
                                request, RequestStates.DENIED, NodeClaim.NAME_IN_USE, why))
                .orElseGet(() -> plan.approve(request));
    }
}
