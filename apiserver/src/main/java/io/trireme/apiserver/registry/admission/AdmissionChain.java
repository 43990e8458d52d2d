package io.trireme.apiserver.registry.admission;

import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.registry.object.Clock;

import java.util.List;

/**
 * All policies over writes, one after the other; the first refusal ends the write. The server's own
 * come first, then those that users of the cluster have registered.
 */
public final class AdmissionChain {
    /** Nobody may lock the cluster's users out of what they would have to repair. */
    private static final String CONFIGURATION = "admissionregistration.k8s.io";

    private final List<Admission> policies;
    private final List<Admission> judges;
    private final List<Reviewer> reviewers;

    private AdmissionChain(
            List<Admission> policies, List<Admission> judges, List<Reviewer> reviewers) {
        this.policies = List.copyOf(policies);
        this.judges = List.copyOf(judges);
        this.reviewers = List.copyOf(reviewers);
    }

    /** What every server does, in Kubernetes' order. */
    public static AdmissionChain standard(
            ObjectReader reader,
            LiveReader live,
            ActiveNamespaces namespaces,
            Clock clock,
            Authorizer authorizer,
            List<Reviewer> reviewers) {
        return new AdmissionChain(
                List.of(
                        new NamespaceLifecycle(namespaces),
                        new LimitRanger(reader),
                        new PodServiceAccount(reader, live, clock),
                        new NewNodeTaint(),
                        new PodPriority(reader, live),
                        new DefaultTolerations(),
                        new DefaultStorageClass(reader),
                        new InUseProtection(),
                        new ClaimResize(reader),
                        new PodRuntimeClass(reader, live),
                        new PodTopologyLabels(reader, live),
                        new ServerTimes(clock),
                        new DefaultIngressClass(reader),
                        new CertificateRequests(clock),
                        new CertificatePolicy(authorizer)),
                List.of(new PodSecurity(reader, live)),
                reviewers);
    }

    /**
     * Lets policies change the object of a write, before the rules of its kind look at it.
     *
     * @return whether somebody outside this server changed it, so that what a write may not touch
     *     is to be put back again
     */
    public boolean admit(AdmissionRequest request) throws InterruptedException {
        run(policies, request);
        if (!isReviewed(request) || !change(request, false)) {
            return false;
        }
        // What was added gets what every object has (a sidecar its token), and who asks to see the
        // result is asked again.
        run(policies, request);
        change(request, true);
        return true;
    }

    /** Lets policies judge what is about to be stored. */
    public void judge(AdmissionRequest request) throws InterruptedException {
        run(judges, request);
        if (isReviewed(request)) {
            for (var reviewer : reviewers) {
                reviewer.judge(request);
            }
        }
    }

    /** As both, of something that is done with an object and never stored, such as a Binding. */
    public void review(AdmissionRequest part) throws InterruptedException {
        change(part, false);
        for (var reviewer : reviewers) {
            reviewer.judge(part);
        }
    }

    private static boolean isReviewed(AdmissionRequest request) {
        return request.reviewed()
                && !request.resource().group().equals(CONFIGURATION)
                && !LeaderLeases.isOwnWrite(request);
    }

    private static void run(List<Admission> policies, AdmissionRequest request)
            throws InterruptedException {
        for (var policy : policies) {
            policy.admit(request);
        }
    }

    private boolean change(AdmissionRequest request, boolean again) throws InterruptedException {
        boolean changed = false;
        for (var reviewer : reviewers) {
            changed |= reviewer.change(request, again);
        }
        return changed;
    }
}
