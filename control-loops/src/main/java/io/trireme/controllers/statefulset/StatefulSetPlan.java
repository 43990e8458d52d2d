package io.trireme.controllers.statefulset;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.statefulset.PodWork.AwaitClaim;
import io.trireme.controllers.statefulset.PodWork.CreateClaim;
import io.trireme.controllers.statefulset.PodWork.CreatePod;
import io.trireme.controllers.statefulset.PodWork.DeletePod;
import io.trireme.controllers.statefulset.PodWork.OwnClaim;
import io.trireme.controllers.statefulset.PodWork.Step;
import io.trireme.controllers.statefulset.PodWork.UpdatePod;
import io.trireme.controllers.workload.LazyList;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The next work for the pods of a StatefulSet: first the wanted ones, lowest ordinal first, then
 * surplus ones, highest first, then outdated ones, highest first. In order (OrderedReady) each pod
 * waits until those before it are available; in parallel only updates do.
 */
final class StatefulSetPlan {
    private final StatefulSetState state;
    private final Instant now;

    private final List<PodWork> work = new ArrayList<>();
    private final List<Long> missing = new ArrayList<>();

    private StatefulSetPlan(StatefulSetState state, Instant now) {
        this.state = state;
        this.now = now;
    }

    /** What is to be done now; what follows shows when the pods have changed. */
    static StatefulSetPlan of(StatefulSetState state, Instant now) {
        var plan = new StatefulSetPlan(state, now);
        // An update waits for missing pods: if they cannot be created, it would remove more.
        if (plan.keepWanted() && plan.removeSurplus() && plan.missing.isEmpty()) {
            plan.updateOutdated();
        }
        return plan;
    }

    /** The work on pods that exist, in this order. It goes first: deletions free quota. */
    List<PodWork> changes() {
        return List.copyOf(work);
    }

    /** The new pods, lowest ordinal first; each is built only when its turn comes. */
    List<PodWork> creations() {
        return LazyList.of(missing, this::creation);
    }

    boolean isEmpty() {
        return work.isEmpty() && missing.isEmpty();
    }

    /** True when what comes next may begin. */
    private boolean keepWanted() {
        for (long ordinal : state.stepOrdinals()) {
            Optional<Pod> pod = state.pod(ordinal);
            if (pod.isPresent()) {
                keep(ordinal, pod.get());
            } else {
                create(ordinal);
            }
            if (state.ordered() && pod.filter(one -> state.available(one, now)).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private void create(long ordinal) {
        String podName = PodIdentity.podName(state.set(), ordinal);
        boolean claimLeaves =
                ClaimTemplates.templates(state.set()).stream()
                        .map(template -> ClaimTemplates.name(state.set(), template, ordinal))
                        .flatMap(name -> state.claim(name).stream())
                        .anyMatch(claim -> ClaimTemplates.leaves(state.set(), podName, claim));
        if (!claimLeaves) {
            missing.add(ordinal);
        }
    }

    private PodWork creation(long ordinal) {
        Pod pod = PodIdentity.newPod(state.set(), state.versionFor(ordinal), ordinal);
        List<Step> steps = new ArrayList<>();
        for (PersistentVolumeClaim template : ClaimTemplates.templates(state.set())) {
            String name = ClaimTemplates.name(state.set(), template, ordinal);
            Optional<PersistentVolumeClaim> claim = state.claim(name);

            if (claim.filter(one -> one.getMetadata().getDeletionTimestamp() != null).isPresent()) {
                steps.add(new AwaitClaim(name));
            } else {
                claimStep(template, ordinal, claim).ifPresent(steps::add);
            }
        }
        steps.add(new CreatePod());
        return new PodWork(pod, steps);
    }

    private void keep(long ordinal, Pod pod) {
        if (PodStates.terminating(pod)) {
            // A pod that is wanted again before it is gone must not take its claims with it.
            if (!state.ordered()) {
                add(pod, ownSteps(pod, Optional.empty()));
            }
            return;
        }
        if (PodStates.finished(pod)) {
            add(pod, List.of(new DeletePod()));
            return;
        }
        List<Step> steps = new ArrayList<>();
        for (PersistentVolumeClaim template : ClaimTemplates.templates(state.set())) {
            Optional<PersistentVolumeClaim> claim =
                    state.claim(ClaimTemplates.name(state.set(), template, ordinal));
            // One that is missing while its pod runs is made when the pod has to start again.
            if (claim.isPresent() || PodStates.phase(pod).equals("Pending")) {
                claimStep(template, ordinal, claim).ifPresent(steps::add);
            }
        }
        PodIdentity.repaired(state.set(), ordinal, pod).map(UpdatePod::new).ifPresent(steps::add);
        add(pod, steps);
    }

    private Optional<Step> claimStep(
            PersistentVolumeClaim template, long ordinal, Optional<PersistentVolumeClaim> claim) {
        if (claim.isEmpty()) {
            return Optional.of(
                    new CreateClaim(ClaimTemplates.newClaim(state.set(), template, ordinal)));
        }
        return ownStep(PodIdentity.podName(state.set(), ordinal), Optional.empty(), claim.get());
    }

    private List<Step> ownSteps(Pod pod, Optional<Pod> condemned) {
        List<Step> steps = new ArrayList<>();
        long ordinal = PodIdentity.ordinal(state.set(), pod).orElseThrow();
        for (PersistentVolumeClaim template : ClaimTemplates.templates(state.set())) {
            state.claim(ClaimTemplates.name(state.set(), template, ordinal))
                    .flatMap(claim -> ownStep(podName(pod), condemned, claim))
                    .ifPresent(steps::add);
        }
        return steps;
    }

    private Optional<Step> ownStep(
            String podName, Optional<Pod> condemned, PersistentVolumeClaim claim) {
        return ClaimTemplates.owners(state.set(), podName, condemned, claim)
                .map(owners -> new OwnClaim(claim, owners));
    }

    /** True when what comes next may begin. */
    private boolean removeSurplus() {
        List<Pod> condemned = state.condemned();
        List<Pod> removable = state.ordered() ? highestRemovable(condemned) : List.of();
        for (Pod pod : condemned) {
            List<Step> steps = ownSteps(pod, Optional.of(pod));
            if ((!state.ordered() || removable.contains(pod)) && !PodStates.terminating(pod)) {
                steps.add(new DeletePod());
            }
            add(pod, steps);
        }
        return !state.ordered() || condemned.isEmpty();
    }

    /** One pod at most: no pod goes before those below it are available, unless it is at fault. */
    private List<Pod> highestRemovable(List<Pod> condemned) {
        List<Pod> unavailable =
                condemned.stream().filter(pod -> !state.available(pod, now)).toList();
        if (condemned.isEmpty()) {
            return List.of();
        }
        Pod highest = condemned.getFirst();
        boolean blocked = unavailable.contains(highest) && !unavailable.getLast().equals(highest);
        return blocked ? List.of() : List.of(highest);
    }

    private void updateOutdated() {
        if (StatefulSetState.updatesOnDelete(state.set())) {
            return;
        }
        List<Pod> outdated =
                state.maxUnavailable().map(this::outdatedWithin).orElseGet(this::nextOutdated);
        outdated.forEach(pod -> add(pod, List.of(new DeletePod())));
    }

    /** The highest outdated pod, once all above it are available again. */
    private List<Pod> nextOutdated() {
        for (long ordinal = state.end() - 1; ordinal >= state.updateStart(); ordinal--) {
            Optional<Pod> pod = state.pod(ordinal);
            if (pod.filter(this::replaceable).isPresent()) {
                return List.of(pod.get());
            }
            if (pod.filter(one -> state.available(one, now)).isEmpty()) {
                return List.of();
            }
        }
        return List.of();
    }

    /**
     * Outdated pods, highest first, as many as may be unavailable beside those that are (KEP-961).
     * One that is unavailable itself costs nothing, or an update could never repair it.
     */
    private List<Pod> outdatedWithin(int maxUnavailable) {
        long available =
                state.wantedFrom(state.start()).stream()
                        .filter(pod -> state.available(pod, now))
                        .count();
        long spare = maxUnavailable - (StatefulSetState.replicas(state.set()) - available);
        List<Pod> outdated = new ArrayList<>();
        for (Pod pod : state.wantedFrom(state.updateStart())) {
            if (!replaceable(pod)) {
                continue;
            }
            if (!state.available(pod, now)) {
                outdated.add(pod);
            } else if (spare > 0) {
                outdated.add(pod);
                spare--;
            }
        }
        return outdated;
    }

    private boolean replaceable(Pod pod) {
        return !state.upToDate(pod) && PodStates.active(pod);
    }

    private void add(Pod pod, List<Step> steps) {
        if (!steps.isEmpty()) {
            work.add(new PodWork(pod, steps));
        }
    }

    private static String podName(Pod pod) {
        return pod.getMetadata().getName();
    }
}
