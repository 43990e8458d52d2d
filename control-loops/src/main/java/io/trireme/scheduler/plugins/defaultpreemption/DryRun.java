package io.trireme.scheduler.plugins.defaultpreemption;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** The selection of victims for one preemptor, on copies of nodes and of its cycle state. */
record DryRun(
        Handle handle,
        Informer<Pod> pods,
        DisruptionBudgets budgets,
        CycleState state,
        PodInfo preemptor) {
    private static final Outcome NO_VICTIMS =
            new Rejected(Status.unresolvable("No preemption victims found for incoming pod"));

    sealed interface Outcome {}

    record Found(Candidate candidate) implements Outcome {}

    record Rejected(Status status) implements Outcome {}

    Victim victim(PodInfo pod) {
        return Victim.of(pod, pods.find(pod.key()));
    }

    /** The node's pods of lower priority, the most important first. */
    List<Victim> potentialVictims(NodeInfo node) {
        var victims = new ArrayList<Victim>();
        for (PodInfo pod : node.pods()) {
            if (pod.priority() < preemptor.priority()) {
                victims.add(victim(pod));
            }
        }
        victims.sort(Victim.MOST_IMPORTANT_FIRST);
        return victims;
    }

    /** Removes all potential victims, then reprieves as many as leave room for the preemptor. */
    Outcome selectVictims(NodeInfo original) {
        List<Victim> potential = potentialVictims(original);
        if (potential.isEmpty()) {
            return NO_VICTIMS;
        }
        NodeInfo node = original.copy();
        CycleState trial = state.copy();
        potential.forEach(victim -> remove(trial, victim, node));
        Status status = handle.runFiltersWithNominatedPods(trial, preemptor, node);
        if (!status.isSuccess()) {
            return new Rejected(status);
        }
        Set<ObjectKey> violating = budgets.violating(potential);
        var victims = new ArrayList<Victim>();
        for (Victim victim : potential.stream().sorted(reprieveOrder(violating)).toList()) {
            node.addPod(victim.info());
            handle.runAddPod(trial, preemptor, victim.info(), node);
            Status withVictim = handle.runFiltersWithNominatedPods(trial, preemptor, node);
            if (withVictim.isRejected()) {
                remove(trial, victim, node);
                victims.add(victim);
            } else if (!withVictim.isSuccess()) {
                return new Rejected(withVictim);
            }
        }
        // Without victims the filters pass as it is, so an extender has rejected the node.
        if (victims.isEmpty()) {
            return NO_VICTIMS;
        }
        long violations = victims.stream().filter(v -> violating.contains(v.info().key())).count();
        return new Found(new Candidate(node.name(), victims, violations));
    }

    /** Pods that are preempted already come last, so that no other pod dies in their place. */
    private static Comparator<Victim> reprieveOrder(Set<ObjectKey> violating) {
        return Comparator.comparing(Victim::isTerminatingByPreemption)
                .thenComparing(Victim::marked)
                .thenComparing(victim -> !violating.contains(victim.info().key()))
                .thenComparing(Victim.MOST_IMPORTANT_FIRST);
    }

    private void remove(CycleState trial, Victim victim, NodeInfo node) {
        node.removePod(victim.info());
        handle.runRemovePod(trial, preemptor, victim.info(), node);
    }
}
