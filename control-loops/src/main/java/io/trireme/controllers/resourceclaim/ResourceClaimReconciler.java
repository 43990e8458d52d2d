package io.trireme.controllers.resourceclaim;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.device.ClaimWriter;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.controllers.device.ResourceClaimTemplate;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.workload.Finalizers;
import io.trireme.controllers.workload.Owners;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The controller's work on pods and claims during one term. */
final class ResourceClaimReconciler {
    /** The cache may never show a short-lived pod, and then no event reports its end. */
    private static final Duration UNCACHED_POD_RECHECK = Duration.ofSeconds(5);

    private final Informer<Pod> pods;
    private final Informer<ResourceClaim> claims;
    private final Informer<ResourceClaimTemplate> templates;
    private final LeaderTerm term;
    private final ResourceClient<Pod> storedPods;
    private final ResourceClient<ResourceClaim> storedClaims;
    private final ClaimWriter writer;

    ResourceClaimReconciler(
            Informer<Pod> pods,
            Informer<ResourceClaim> claims,
            Informer<ResourceClaimTemplate> templates,
            LeaderTerm term) {
        this.pods = pods;
        this.claims = claims;
        this.templates = templates;
        this.term = term;
        storedPods = term.client().resource(Pod.class);
        storedClaims = term.client().resource(ResourceClaim.class);
        writer = new ClaimWriter(term.client());
    }

    Optional<Duration> syncPod(ObjectKey key) throws InterruptedException {
        Pod pod = pods.find(key).filter(PodStates::active).orElse(null);
        if (pod == null) {
            return Optional.empty();
        }
        var statuses = new ArrayList<>(PodResourceClaims.statuses(pod));
        for (PodResourceClaim entry : PodResourceClaims.ungenerated(pod)) {
            generate(pod, entry)
                    .ifPresent(claim ->
                            statuses.add(
                                    new PodResourceClaimStatus(entry.getName(), claim.name())));
        }
        if (statuses.size() > PodResourceClaims.statuses(pod).size()) {
            var version = Map.of("resourceVersion", pod.getMetadata().getResourceVersion());
            var status = Map.of("resourceClaimStatuses", statuses);
            storedPods.patchStatus(
                    key, PatchType.MERGE, Map.of("metadata", version, "status", status));
        }
        for (ObjectKey name : PodResourceClaims.all(pod)) {
            Optional<ResourceClaim> claim = claims.find(name);
            if (claim.isPresent() && ResourceClaimPlan.needsReservation(pod, claim.get())) {
                writer.reserve(claim.get(), pod);
            }
        }
        return Optional.empty();
    }

    /** Returns nothing while the template is missing; its creation wakes the pod. */
    private Optional<ResourceClaim> generate(Pod pod, PodResourceClaim entry)
            throws InterruptedException {
        ObjectKey key = ResourceClaimPlan.key(pod, entry);
        Optional<ResourceClaim> cached =
                claims.find(key).filter(claim -> Owners.isControlledBy(claim, pod));
        if (cached.isPresent()) {
            return cached;
        }
        String name = entry.getResourceClaimTemplateName();
        var template = templates.find(new ObjectKey(key.namespace(), name));
        if (template.isEmpty()) {
            warn(pod, entry, "resource claim template \"" + name + "\" not found");
            return Optional.empty();
        }
        try {
            return Optional.of(
                    storedClaims.create(ResourceClaimPlan.generate(pod, entry, template.get())));
        } catch (ApiClientException e) {
            Optional<ResourceClaim> stored =
                    e.isAlreadyExists() ? storedClaims.find(key) : Optional.empty();
            if (stored.isPresent() && Owners.isControlledBy(stored.get(), pod)) {
                return stored;
            }
            warn(pod, entry, "create ResourceClaim " + key.name() + ": " + e.getMessage());
            throw e;
        }
    }

    private void warn(Pod pod, PodResourceClaim entry, String problem) {
        term.events()
                .warning(
                        pod,
                        "FailedResourceClaimCreation",
                        "PodResourceClaim " + entry.getName() + ": " + problem);
    }

    Optional<Duration> syncClaim(ObjectKey key) throws InterruptedException {
        ResourceClaim claim = claims.find(key).orElse(null);
        if (claim == null) {
            return Optional.empty();
        }
        Optional<Duration> recheck = Optional.empty();
        var done = new HashSet<String>();
        for (var consumer : claim.consumingPods().entrySet()) {
            Predicate<Pod> same = pod -> consumer.getKey().equals(pod.getMetadata().getUid());
            Optional<Pod> pod = pods.find(consumer.getValue()).filter(same);
            if (pod.isEmpty()) {
                pod = storedPods.find(consumer.getValue()).filter(same);
                recheck = Optional.of(UNCACHED_POD_RECHECK);
            }
            if (pod.map(ResourceClaimPlan::isDone).orElse(true)) {
                done.add(consumer.getKey());
            }
        }
        if (!done.isEmpty()) {
            writer.release(claim, done);
        } else if (claim.consumers().isEmpty()) {
            cleanUp(claim);
        }
        return recheck;
    }

    /** The garbage collector deletes the claims of a pod that is gone. */
    private void cleanUp(ResourceClaim unused) throws InterruptedException {
        if (unused.isMarkedForDeletion()) {
            if (Finalizers.has(unused, ResourceClaim.FINALIZER)) {
                writer.release(unused, Set.of());
            }
        } else if (ResourceClaimPlan.findOwningPod(unused)
                .flatMap(pods::find)
                .filter(pod -> Owners.isControlledBy(unused, pod) && ResourceClaimPlan.isDone(pod))
                .isPresent()) {
            boolean _ = storedClaims.delete(unused);
        }
    }
}
