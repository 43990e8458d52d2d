package io.trireme.controllers.daemonset;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.loop.AdmissionBrake;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnedPods;
import io.trireme.controllers.workload.LazyList;
import io.trireme.controllers.workload.SlowStart;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The work of one reconcile: plans, creates and deletes pods. */
final class DaemonSetStep {
    /** Calls at once for one set. */
    private static final SlowStart CALLS = new SlowStart(48);

    private final DaemonSetState state;
    private final OwnedPods pods;
    private final AdmissionBrake brake;
    private final FailureBackoff backoff;
    private final LeaderTerm term;
    private final Instant now;
    private final List<Duration> waits = new ArrayList<>();

    DaemonSetStep(
            DaemonSetState state,
            OwnedPods pods,
            AdmissionBrake brake,
            FailureBackoff backoff,
            LeaderTerm term,
            Instant now) {
        this.state = state;
        this.pods = pods;
        this.brake = brake;
        this.backoff = backoff;
        this.term = term;
        this.now = now;
    }

    /**
     * Puts pods where they belong, or else goes on with an update. New pods are added to the state.
     *
     * @return failures
     */
    List<RuntimeException> act() throws InterruptedException {
        DaemonSetPlan plan = DaemonSetPlan.of(state, now);
        List<Pod> surplus = new ArrayList<>(plan.delete());
        plan.finished().stream().filter(this::mayGo).forEach(surplus::add);
        if (plan.create().isEmpty() && surplus.isEmpty()) {
            plan = DaemonUpdatePlan.of(state, now);
            surplus.addAll(plan.delete());
        }
        var created =
                pods.create(
                        LazyList.of(plan.create(), state::newPod), CALLS, brake, state::recognized);
        created.results().forEach(state::add);
        List<Callable<Boolean>> deletions = new ArrayList<>();
        surplus.forEach(pod -> deletions.add(() -> pods.delete(pod)));
        List<RuntimeException> failures = new ArrayList<>(created.failures());
        failures.addAll(CALLS.runAll(deletions).failures());
        return failures;
    }

    /** When the next pod that failed may be replaced, if one has to wait. */
    Optional<Duration> nextReplacement() {
        return waits.stream().min(Duration::compareTo);
    }

    /** Whether a finished pod may be deleted now; it is told why. */
    private boolean mayGo(Pod pod) {
        DaemonSet set = state.set();
        String node = DaemonPods.node(pod).orElse("");
        Duration delay = backoff.next(set.getMetadata().getUid(), node, term.steady().instant());
        if (!delay.isZero()) {
            waits.add(delay);
            return false;
        }
        String name = pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
        if (PodStates.phase(pod).equals("Failed")) {
            term.events()
                    .warning(
                            set,
                            "FailedDaemonPod",
                            "Found failed daemon pod %s on node %s, will try to kill it"
                                    .formatted(name, node));
        } else {
            term.events()
                    .normal(
                            set,
                            "SucceededDaemonPod",
                            "Found succeeded daemon pod %s on node %s, will try to delete it"
                                    .formatted(name, node));
        }
        return true;
    }
}
