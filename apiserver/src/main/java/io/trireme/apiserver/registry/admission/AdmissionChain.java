package io.trireme.apiserver.registry.admission;

import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.ResourceCatalog;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.Trees;

import java.util.List;

/**
 * The admission plugins in two phases: mutating before an object is validated, and validating
 * afterwards. In each phase the built-in plugins run before users' policies and webhooks. The first
 * denial ends the request.
 */
public final class AdmissionChain {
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
            AdmissionConfig config,
            Clock clock,
            Authorizer authorizer,
            ResourceCatalog catalog,
            List<Reviewer> reviewers) {
        var limitRanger = new LimitRanger(reader);
        var serviceAccount = new PodServiceAccount(reader, live, clock);
        var pullImages = new AlwaysPullImages(config.alwaysPullImages());
        var priority = new PodPriority(reader, live);
        var runtimeClass = new PodRuntimeClass(reader, live);
        return new AdmissionChain(
                List.of(
                        new NamespaceLifecycle(namespaces),
                        limitRanger,
                        serviceAccount,
                        new NodeRestriction(reader, live, authorizer),
                        new NewNodeTaint(),
                        pullImages,
                        priority,
                        config.tolerations(),
                        new DefaultStorageClass(reader),
                        new InUseProtection(),
                        runtimeClass,
                        new PodTopologyLabels(reader, live),
                        new ServerTimes(clock),
                        new DefaultIngressClass(reader),
                        new CertificateRequests(clock)),
                List.of(
                        new PolicyParamAccess(authorizer, catalog, live),
                        limitRanger::validate,
                        serviceAccount::validate,
                        pullImages::validate,
                        new PodSecurity(config.podSecurity(), reader, live),
                        priority::validate,
                        new ClaimResize(reader),
                        runtimeClass::validate,
                        new CertificatePolicy(authorizer),
                        new DeviceAdminAccess(live),
                        new ClaimStatusAccess(authorizer),
                        new ExternalIpAccess(authorizer, reader),
                        new PodResize(reader, live)),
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
        if (!isReviewed(request)) {
            return false;
        }
        var reinvocation = new Reinvocation();
        change(request, reinvocation);
        if (!reinvocation.anyChange()) {
            return false;
        }
        // The built-in plugins complete what was added, such as a sidecar's token mount.
        var object = request.object().orElseThrow();
        var mutated = object.deepCopy();
        run(policies, request);
        if (!Trees.same(mutated, object)) {
            reinvocation.recordChange();
        }
        reinvocation.startSecondRound();
        change(request, reinvocation);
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

    private static boolean isReviewed(AdmissionRequest request) {
        return request.reviewed() && !LeaderLeases.isOwnWrite(request);
    }

    private static void run(List<Admission> policies, AdmissionRequest request)
            throws InterruptedException {
        for (var policy : policies) {
            policy.admit(request);
        }
    }

    private void change(AdmissionRequest request, Reinvocation reinvocation)
            throws InterruptedException {
        for (var reviewer : reviewers) {
            reviewer.change(request, reinvocation);
        }
    }
}
