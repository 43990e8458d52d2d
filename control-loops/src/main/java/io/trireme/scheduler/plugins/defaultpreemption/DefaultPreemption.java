package io.trireme.scheduler.plugins.defaultpreemption;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.trireme.client.informer.Informer;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Diagnosis;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PostFilterResult;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the node where preempting pods of lower priority does the least harm, and nominates it. */
public final class DefaultPreemption implements Plugin.PreEnqueue, Plugin.PostFilter {
    private static final String PERCENTAGE = "minCandidateNodesPercentage";
    private static final String ABSOLUTE = "minCandidateNodesAbsolute";
    private static final Status RUNNING =
            Status.unresolvable("waiting for the preemption for this pod to be finished");
    private static final Status NOT_HELPFUL =
            Status.unresolvable("Preemption is not helpful for scheduling");

    private final Handle handle;
    private final long candidatesPercentageMin;
    private final long candidatesMin;
    private final Informer<Pod> pods;
    private final Informer<PodDisruptionBudget> budgets;
    private final PreemptionExecutor executor;

    public DefaultPreemption(PluginArguments arguments, Handle handle) {
        this.handle = handle;
        candidatesPercentageMin = arguments.integer(PERCENTAGE, 10, 0, 100);
        candidatesMin = arguments.integer(ABSOLUTE, 100, 0, Integer.MAX_VALUE);
        if (candidatesPercentageMin == 0 && candidatesMin == 0) {
            throw arguments.invalid(PERCENTAGE, "cannot be zero at the same time as " + ABSOLUTE);
        }
        pods = handle.informers().informer(Pod.class);
        budgets = handle.informers().informer(PodDisruptionBudget.class);
        executor = new PreemptionExecutor(handle, pods);
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
        return executor.holdsBack(pod) ? RUNNING : Status.SUCCESS;
    }

    @Override
    public PostFilterResult postFilter(CycleState state, PodInfo pod, Diagnosis diagnosis) {
        handle.observer().preemptionAttempted();
        if ("Never".equals(pod.spec().getPreemptionPolicy())) {
            return failure("not eligible due to preemptionPolicy=Never.");
        }
        if (executor.holdsBack(pod)) {
            return failure(RUNNING.message());
        }
        var dryRun = new DryRun(handle, pods, new DisruptionBudgets(budgets), state, pod);
        return handle.nominator()
                .nominatedNode(pod.key())
                .filter(name -> isResolvable(diagnosis, name))
                .flatMap(handle.snapshot()::findNode)
                .flatMap(node -> resume(dryRun, node))
                .orElseGet(() -> search(dryRun, diagnosis));
    }

    private static boolean isResolvable(Diagnosis diagnosis, String node) {
        return diagnosis.status(node).code() == Status.Code.UNSCHEDULABLE;
    }

    /** Finishes or awaits an earlier preemption on the nominated node, if there is one. */
    private Optional<PostFilterResult> resume(DryRun dryRun, NodeInfo node) {
        List<Victim> potential = dryRun.potentialVictims(node);
        boolean terminating = potential.stream().anyMatch(Victim::isTerminatingByPreemption);
        if (dryRun.selectVictims(node) instanceof DryRun.Found(var candidate)) {
            List<Victim> running = candidate.running();
            // All victims are marked before the first is deleted. An unmarked one beside
            // terminating ones would be a further victim, and those wait as in Kubernetes.
            boolean unfinished =
                    running.stream().anyMatch(Victim::marked)
                            && (!terminating || running.stream().allMatch(Victim::marked));
            if (unfinished) {
                return Optional.of(choose(dryRun, List.of(candidate)))
                        .filter(result -> terminating || !result.status().isRejected());
            }
        }
        return terminating
                ? Optional.of(
                        failure("not eligible due to a terminating pod on the nominated node."))
                : Optional.empty();
    }

    private PostFilterResult search(DryRun dryRun, Diagnosis diagnosis) {
        List<NodeInfo> nodes =
                handle.snapshot().nodes().stream()
                        .filter(node -> isResolvable(diagnosis, node.name()))
                        .toList();
        long wanted = Math.max(candidatesMin, nodes.size() * candidatesPercentageMin / 100);
        int offset = nodes.isEmpty() ? 0 : handle.random().nextInt(nodes.size());
        var candidates = new ArrayList<Candidate>();
        var rejections = new HashMap<String, Status>();
        boolean withinBudgets = false;
        for (int i = 0; i < nodes.size() && !(withinBudgets && candidates.size() >= wanted); i++) {
            NodeInfo node = nodes.get((offset + i) % nodes.size());
            switch (dryRun.selectVictims(node)) {
                case DryRun.Found(var candidate) -> {
                    candidates.add(candidate);
                    withinBudgets |= candidate.pdbViolations() == 0;
                }
                case DryRun.Rejected(var status) -> rejections.put(node.name(), status);
            }
        }
        if (candidates.isEmpty()) {
            var why =
                    new Diagnosis(diagnosis.nodeCount(), rejections, NOT_HELPFUL, false, Set.of());
            return new PostFilterResult(failure(why.message()).status(), Optional.of(""));
        }
        return choose(dryRun, candidates);
    }

    private PostFilterResult choose(DryRun dryRun, List<Candidate> candidates) {
        List<Candidate> accepted;
        try {
            accepted = ExtenderReview.accepted(dryRun, candidates);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return PostFilterResult.of(Status.error("preemption: interrupted"));
        }
        if (accepted.isEmpty()) {
            return failure("no candidate node for preemption");
        }
        Candidate best = Collections.min(accepted, Candidate.BEST_FIRST);
        if (!best.running().isEmpty()) {
            handle.observer().preemptionVictims(best.victims().size());
            clearLowerNominations(dryRun.preemptor(), best.node());
            executor.start(dryRun.preemptor(), best);
        }
        return PostFilterResult.nominate(best.node());
    }

    /** The dry run ignored these pods, so they may no longer fit and have to look again. */
    private void clearLowerNominations(PodInfo preemptor, String node) {
        for (PodInfo nominee : List.copyOf(handle.nominator().nominatedPods(node))) {
            if (nominee.priority() < preemptor.priority()) {
                handle.nominator().clearNomination(nominee);
                handle.activate(nominee.key());
            }
        }
    }

    private static PostFilterResult failure(String reason) {
        return PostFilterResult.of(Status.unschedulable("preemption: " + reason));
    }
}
