package io.trireme.controllers.resourceclaim;

import com.codahale.metrics.MetricRegistry;
import com.google.common.collect.Lists;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.Reconciler;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.controllers.device.ResourceClaimTemplate;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;

import java.util.List;
import java.util.stream.Stream;

/** The controller's queue, and the events that fill it. */
public final class ResourceClaimLoop {
    public static final String NAME = "resourceclaim-controller";

    private static final String BY_CLAIM = "resourceClaim";
    private static final String BY_TEMPLATE = "resourceClaimTemplate";
    private static final String BY_POD = "pod";

    private record Key(boolean isPod, ObjectKey object) {}

    private final WorkQueue<Key> queue;
    private final Informer<Pod> pods;
    private final Informer<ResourceClaim> claims;
    private final Informer<ResourceClaimTemplate> templates;

    private ResourceClaimLoop(RequiredInformers informers, MetricRegistry metrics) {
        queue = QueueLoop.queue(NAME, metrics);
        pods = informers.informer(Pod.class);
        claims = informers.informer(ResourceClaim.class);
        templates = informers.informer(ResourceClaimTemplate.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(RequiredInformers informers, int workers, MetricRegistry metrics) {
        var loop = new ResourceClaimLoop(informers, metrics);
        loop.watch();
        return QueueLoop.of(NAME, "resource_claim", workers, loop.queue, loop::reconciler);
    }

    private Reconciler<Key> reconciler(LeaderTerm term) {
        var reconciler = new ResourceClaimReconciler(pods, claims, templates, term);
        return key ->
                key.isPod() ? reconciler.syncPod(key.object()) : reconciler.syncClaim(key.object());
    }

    private void watch() {
        pods.addIndex(
                BY_CLAIM, pod -> Lists.transform(PodResourceClaims.all(pod), ObjectKey::toString));
        pods.addIndex(BY_TEMPLATE, ResourceClaimLoop::awaitedTemplates);
        claims.addIndex(BY_POD, ResourceClaimLoop::podsOf);
        pods.addHandler(
                Handlers.of(this::podChanged, (_, pod) -> podChanged(pod), this::wakeClaims));
        templates.addHandler(Handlers.each(template -> wakePods(BY_TEMPLATE, template)));
        claims.addHandler(
                Handlers.each(claim -> {
                    queue.add(new Key(false, ObjectKey.of(claim)));
                    wakePods(BY_CLAIM, claim);
                }));
    }

    private static List<String> awaitedTemplates(Pod pod) {
        return Lists.transform(
                PodResourceClaims.ungenerated(pod),
                entry ->
                        pod.getMetadata().getNamespace()
                                + "/"
                                + entry.getResourceClaimTemplateName());
    }

    private static List<String> podsOf(ResourceClaim claim) {
        return Stream.concat(
                        claim.consumingPods().values().stream(),
                        ResourceClaimPlan.findOwningPod(claim).stream())
                .map(ObjectKey::toString)
                .toList();
    }

    private void podChanged(Pod pod) {
        if (ResourceClaimPlan.isDone(pod)) {
            wakeClaims(pod);
        } else if (!PodResourceClaims.entries(pod).isEmpty()) {
            queue.add(new Key(true, ObjectKey.of(pod)));
        }
    }

    private void wakeClaims(Pod pod) {
        claims.byIndex(BY_POD, ObjectKey.of(pod).toString())
                .forEach(claim -> queue.add(new Key(false, ObjectKey.of(claim))));
    }

    private void wakePods(String index, HasMetadata object) {
        pods.byIndex(index, ObjectKey.of(object).toString())
                .forEach(pod -> queue.add(new Key(true, ObjectKey.of(pod))));
    }
}
