package io.trireme.controllers.statefulset;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.trireme.api.pod.Timestamps;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.OwnWrites;
import io.trireme.controllers.loop.AdmissionBrake;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.statefulset.PodWork.AwaitClaim;
import io.trireme.controllers.statefulset.PodWork.CreateClaim;
import io.trireme.controllers.statefulset.PodWork.CreatePod;
import io.trireme.controllers.statefulset.PodWork.DeletePod;
import io.trireme.controllers.statefulset.PodWork.OwnClaim;
import io.trireme.controllers.statefulset.PodWork.Step;
import io.trireme.controllers.statefulset.PodWork.UpdatePod;
import io.trireme.controllers.workload.ClaimPlan;
import io.trireme.controllers.workload.MetadataLists;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Does the work planned for the pods of one set, and tells in events what came of it. Several
 * threads may use it for different pods.
 */
final class StatefulPods {
    private final StatefulSet set;
    private final OwnWrites<Pod> writes;
    private final LeaderTerm term;
    private final AdmissionBrake brake;
    private final ResourceClient<Pod> pods;
    private final ResourceClient<PersistentVolumeClaim> claims;

    /**
     * @param writes to pods, by their set's key
     */
    StatefulPods(StatefulSet set, OwnWrites<Pod> writes, LeaderTerm term, AdmissionBrake brake) {
        this.brake = brake;
        this.set = set;
        this.writes = writes;
        this.term = term;
        this.pods = term.client().resource(Pod.class);
        this.claims = term.client().resource(PersistentVolumeClaim.class);
    }

    /** The pod as it is after its work, empty if that changed nothing. */
    Optional<Pod> act(PodWork work) throws InterruptedException {
        Optional<Pod> changed = Optional.empty();
        for (Step step : work.steps()) {
            switch (step) {
                case CreateClaim(PersistentVolumeClaim claim) -> create(work.pod(), claim);
                case OwnClaim(PersistentVolumeClaim claim, List<OwnerReference> owners) -> {
                    Optional<PersistentVolumeClaim> _ =
                            MetadataLists.set(claims, claim, "ownerReferences", owners);
                }
                case AwaitClaim(String claim) -> {
                    tellFailure("Create", work.pod(), "pvc " + claim + " is being deleted");
                    return changed;
                }
                case CreatePod() -> changed = Optional.of(create(work.pod()));
                case UpdatePod(Pod wanted) -> changed = Optional.of(update(work.pod(), wanted));
                case DeletePod() -> changed = delete(work.pod());
            }
        }
        return changed;
    }

    private void create(Pod pod, PersistentVolumeClaim claim) throws InterruptedException {
        String name = claim.getMetadata().getName();
        try {
            PersistentVolumeClaim _ = claims.create(claim);
        } catch (ApiClientException e) {
            if (e.isAlreadyExists()) {
                return; // Made a moment ago; the cache will show it.
            }
            if (e.isNamespaceTerminating()) {
                throw e;
            }
            term.events()
                    .warning(
                            set,
                            "FailedCreate",
                            "Create Claim %s for Pod %s in StatefulSet %s failed error: %s"
                                    .formatted(name, nameOf(pod), setName(), e.getMessage()));
            tellFailure(
                    "Create", pod, "failed to create PVC %s: %s".formatted(name, e.getMessage()));
            throw e;
        }
        term.events()
                .normal(
                        set,
                        "SuccessfulCreate",
                        "Create Claim %s Pod %s in StatefulSet %s success"
                                .formatted(name, nameOf(pod), setName()));
    }

    private Pod create(Pod pod) throws InterruptedException {
        try {
            Pod created =
                    brake.create(
                            set,
                            pods,
                            pod,
                            stored ->
                                    ClaimPlan.claims(set, set.getSpec().getSelector(), stored)
                                            && PodIdentity.revision(stored)
                                                    .equals(PodIdentity.revision(pod)));
            wrote("Create", created);
            return created;
        } catch (ApiClientException e) {
            // A pod in the way is someone else's: ours would be in the cache.
            if (!e.isAlreadyExists() && !e.isNamespaceTerminating()) {
                tellFailure("Create", pod, e.getMessage());
            }
            throw e;
        }
    }

    private Pod update(Pod present, Pod wanted) throws InterruptedException {
        try {
            Pod updated =
                    pods.patch(ObjectKey.of(wanted), PatchType.MERGE, identity(present, wanted));
            wrote("Update", updated);
            return updated;
        } catch (ApiClientException e) {
            if (!e.isConflict()) {
                tellFailure("Update", wanted, e.getMessage());
            }
            throw e;
        }
    }

    /** Only what a set gives its pods: a cache may hold less than the rest of a pod. */
    private static Map<String, Object> identity(Pod present, Pod pod) {
        var metadata = new TreeMap<String, Object>();
        metadata.put("uid", pod.getMetadata().getUid());
        metadata.put("resourceVersion", pod.getMetadata().getResourceVersion());
        metadata.put("labels", pod.getMetadata().getLabels());
        var identity = new TreeMap<String, Object>(Map.of("metadata", metadata));
        List<Volume> volumes = pod.getSpec().getVolumes();
        if (!volumes.equals(present.getSpec().getVolumes())) {
            identity.put("spec", Map.of("volumes", volumes));
        }
        return identity;
    }

    private Optional<Pod> delete(Pod pod) throws InterruptedException {
        try {
            if (!pods.delete(pod)) {
                return Optional.empty();
            }
        } catch (ApiClientException e) {
            tellFailure("Delete", pod, e.getMessage());
            throw e;
        }
        writes.deleted(ObjectKey.of(set), pod);
        tell("Delete", pod);
        return Optional.of(
                new PodBuilder(pod)
                        .editMetadata()
                        .withDeletionTimestamp(Timestamps.format(term.clock().instant()))
                        .endMetadata()
                        .build());
    }

    private void wrote(String verb, Pod pod) {
        writes.wrote(ObjectKey.of(set), pod);
        tell(verb, pod);
    }

    private void tell(String verb, Pod pod) {
        term.events()
                .normal(
                        set,
                        "Successful" + verb,
                        "%s Pod %s in StatefulSet %s successful"
                                .formatted(verb, nameOf(pod), setName()));
    }

    private void tellFailure(String verb, Pod pod, String error) {
        term.events()
                .warning(
                        set,
                        "Failed" + verb,
                        "%s Pod %s in StatefulSet %s failed error: %s"
                                .formatted(verb, nameOf(pod), setName(), error));
    }

    private String setName() {
        return set.getMetadata().getName();
    }

    private static String nameOf(Pod pod) {
        return pod.getMetadata().getName();
    }
}
