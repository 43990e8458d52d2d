package io.trireme.controllers.spread;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.trireme.api.pod.LabelMatcher;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.controllers.workload.PodClaims;

import java.util.Map;
import java.util.Set;

/** The rules by which a pod stays where it is, whatever the scheduler would do. */
final class MovablePods {
    /** {@code false} keeps a pod in place, and {@code true} lets it move despite an emptyDir. */
    static final String ANNOTATION = "trireme.io/spread";

    private static final String SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";
    private static final Set<String> SHARED = Set.of("ReadWriteMany", "ReadOnlyMany");

    private final Informer<PersistentVolumeClaim> claims;
    private final Informer<PodDisruptionBudget> budgets;

    MovablePods(RequiredInformers informers) {
        claims = informers.informer(PersistentVolumeClaim.class);
        budgets = informers.informer(PodDisruptionBudget.class);
    }

    boolean mayMove(Pod pod) {
        Map<String, String> annotations =
                requireNonNullElse(pod.getMetadata().getAnnotations(), Map.of());
        String choice =
                annotations.getOrDefault(ANNOTATION, annotations.getOrDefault(SAFE_TO_EVICT, ""));
        return !choice.equals("false")
                && PodClaims.volumes(pod).stream()
                        .noneMatch(volume -> holdsData(pod, volume, choice.equals("true")))
                && budgets.list().stream().noneMatch(budget -> forbids(budget, pod));
    }

    /** A volume that one node mounts at a time counts too: its pod is usually a database. */
    private boolean holdsData(Pod pod, Volume volume, boolean mayLoseEmptyDir) {
        if (volume.getEmptyDir() != null) {
            return !mayLoseEmptyDir;
        }
        return volume.getHostPath() != null
                || volume.getEphemeral() != null
                || PodClaims.claim(pod, volume).filter(key -> !isShared(key)).isPresent();
    }

    private boolean isShared(ObjectKey claim) {
        return claims.find(claim)
                .filter(one -> one.getSpec().getAccessModes().stream().anyMatch(SHARED::contains))
                .isPresent();
    }

    /** A surge could satisfy any budget, but one that allows no disruption asks for none. */
    private static boolean forbids(PodDisruptionBudget budget, Pod pod) {
        return budget.getMetadata().getNamespace().equals(pod.getMetadata().getNamespace())
                && (budget.getStatus() == null
                        || requireNonNullElse(budget.getStatus().getDisruptionsAllowed(), 0) < 1)
                && budget.getSpec().getSelector() != null
                && LabelMatcher.of(budget.getSpec().getSelector())
                        .matches(pod.getMetadata().getLabels());
    }
}
