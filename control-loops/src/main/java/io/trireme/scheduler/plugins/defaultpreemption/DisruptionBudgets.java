package io.trireme.scheduler.plugins.defaultpreemption;

import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Selector;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The PodDisruptionBudgets as one attempt at preemption sees them. */
final class DisruptionBudgets {
    /**
     * @param disrupted the pods whose eviction is already subtracted from {@code allowed}
     */
    private record Budget(ObjectKey key, Selector selector, int allowed, Set<String> disrupted) {
        static Budget of(PodDisruptionBudget budget) {
            var status = budget.getStatus();
            return new Budget(
                    ObjectKey.of(budget),
                    Selector.of(budget.getSpec() == null ? null : budget.getSpec().getSelector()),
                    status == null
                            ? 0
                            : Objects.requireNonNullElse(status.getDisruptionsAllowed(), 0),
                    status == null ? Set.of() : Fields.orEmpty(status.getDisruptedPods()).keySet());
        }

        /** As in Kubernetes, preemption ignores a budget with an empty selector. */
        boolean covers(PodInfo pod) {
            return !selector.matchesEverything()
                    && !pod.labels().isEmpty()
                    && selector.matches(pod.labels())
                    && !disrupted.contains(pod.key().name());
        }
    }

    private final Informer<PodDisruptionBudget> informer;
    private final Map<String, List<Budget>> byNamespace = new HashMap<>();

    DisruptionBudgets(Informer<PodDisruptionBudget> informer) {
        this.informer = informer;
    }

    /** The pods that exceed a budget if all are preempted in the given order. */
    Set<ObjectKey> violating(List<Victim> victims) {
        var used = new HashMap<ObjectKey, Integer>();
        var violating = new HashSet<ObjectKey>();
        for (Victim victim : victims) {
            for (Budget budget : of(victim.info().namespace())) {
                if (budget.covers(victim.info())
                        && used.merge(budget.key(), 1, Integer::sum) > budget.allowed()) {
                    violating.add(victim.info().key());
                }
            }
        }
        return violating;
    }

    private List<Budget> of(String namespace) {
        return byNamespace.computeIfAbsent(
                namespace,
                _ -> informer.listNamespace(namespace).stream().map(Budget::of).toList());
    }
}
