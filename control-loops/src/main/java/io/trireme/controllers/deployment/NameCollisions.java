package io.trireme.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.trireme.client.ResourceClient;
import io.trireme.controllers.workload.ClaimPlan;
import io.trireme.controllers.workload.Counts;
import io.trireme.controllers.workload.DependentNames;
import io.trireme.controllers.workload.PodTemplateHash;

import java.util.Optional;

/**
 * The check before a Deployment raises its collision count. If something changes each new
 * ReplicaSet, the Deployment never finds the one of its template, takes its own for a hash
 * collision, and would create ReplicaSets without end (kubernetes#57167).
 */
record NameCollisions(Deployment deployment, ResourceClient<ReplicaSet> sets) {
    /** So many taken names in a row are not hash collisions. */
    private static final int TAKEN_MAX = 3;

    /**
     * Why another name would not help; empty for an ordinary collision.
     *
     * @param wanted the ReplicaSet whose name is taken
     */
    Optional<String> findProblem(ReplicaSet wanted) throws InterruptedException {
        if (admissionChanges(wanted)) {
            return Optional.of(
                    "An admission webhook or policy changes the pod template, labels or owner of replica set \"%s\", so it does not match the deployment. Apply the same change to the deployment, or exclude replica sets from it."
                            .formatted(ReplicaSets.name(wanted)));
        }
        // A dry run does not show what happens to a ReplicaSet after its creation.
        if (earlierNamesTaken()) {
            return Optional.of(
                    "%d replica sets for this pod template, the last being \"%s\", do not match the deployment. Stop what changes them, then delete them."
                            .formatted(TAKEN_MAX, ReplicaSets.name(wanted)));
        }
        return Optional.empty();
    }

    private boolean admissionChanges(ReplicaSet wanted) throws InterruptedException {
        ReplicaSet unnamed =
                new ReplicaSetBuilder(wanted)
                        .editMetadata()
                        .withName(null)
                        .withGenerateName(DependentNames.prefix(deployment.getMetadata().getName()))
                        .endMetadata()
                        .build();
        ReplicaSet admitted = sets.tryCreate(unnamed);
        return !ClaimPlan.claims(deployment, deployment.getSpec().getSelector(), admitted)
                || !PodTemplateHash.sameTemplate(
                        admitted.getSpec().getTemplate(), wanted.getSpec().getTemplate());
    }

    private boolean earlierNamesTaken() throws InterruptedException {
        String namespace = deployment.getMetadata().getNamespace();
        for (int back = 1; back < TAKEN_MAX; back++) {
            if (collisions() < back || sets.find(namespace, name(collisions() - back)).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private int collisions() {
        return Counts.orZero(StatusPlan.current(deployment).getCollisionCount());
    }

    private String name(int collisions) {
        return DependentNames.of(
                deployment.getMetadata().getName(),
                PodTemplateHash.of(
                        deployment.getSpec().getTemplate(), Counts.omitZero(collisions)));
    }
}
