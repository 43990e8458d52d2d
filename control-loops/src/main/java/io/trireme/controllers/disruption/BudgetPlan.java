package io.trireme.controllers.disruption;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetSpec;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatusBuilder;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;
import io.trireme.controllers.workload.ConditionFields;
import io.trireme.controllers.workload.Counts;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A PodDisruptionBudget's status.
 *
 * @param status as it should be
 * @param overdue pods that an eviction announced and nobody deleted
 * @param lookAgain when the next announcement expires, which no event will tell
 */
record BudgetPlan(
        PodDisruptionBudgetStatus status, List<Pod> overdue, Optional<Duration> lookAgain) {
    /** How long an announced eviction counts as a disruption before its pod is being deleted. */
    static final Duration ANNOUNCED_MAX = Duration.ofMinutes(2);

    private static final String CONDITION = "DisruptionAllowed";
    private static final ConditionFields<Condition> CONDITIONS =
            new ConditionFields<>(
                    Condition::getType, Condition::getStatus, Condition::getLastTransitionTime);

    /** Pods that shall exist, and how many of them must stay healthy. */
    private record Goal(int expectedPods, int desiredHealthy) {}

    /** Whether the budget is a part of the pods that shall exist, which their owners know. */
    static boolean needsScale(PodDisruptionBudget budget) {
        PodDisruptionBudgetSpec spec = budget.getSpec();
        return spec.getMaxUnavailable() != null || isPercentage(spec.getMinAvailable());
    }

    /**
     * Plans from the pods that the budget selects.
     *
     * @param scale replicas that the pods' owners want; not read unless {@link #needsScale}
     */
    static BudgetPlan of(
            PodDisruptionBudget budget, List<Pod> pods, int scale, ReconcileTime time) {
        Instant now = time.now();
        Goal goal = goal(budget.getSpec(), pods.size(), scale);
        var announced = new TreeMap<String, String>();
        List<Pod> overdue = new ArrayList<>();
        Optional<Instant> firstExpiry = Optional.empty();
        int healthy = 0;
        for (Pod pod : pods) {
            if (PodStates.terminating(pod)) {
                continue;
            }
            String name = pod.getMetadata().getName();
            Optional<Instant> expiry =
                    Timestamps.parse(announcedPods(budget).get(name))
                            .map(at -> time.steady(at).plus(ANNOUNCED_MAX));
            if (expiry.filter(now::isBefore).isPresent()) {
                announced.put(name, announcedPods(budget).get(name));
                firstExpiry =
                        firstExpiry.filter(first -> first.isBefore(expiry.get())).or(() -> expiry);
                continue;
            }
            if (expiry.isPresent()) {
                overdue.add(pod);
            }
            if (PodStates.ready(pod)) {
                healthy++;
            }
        }
        // With no pod expected nothing is allowed: the first ones may be there before we know.
        int allowed = goal.expectedPods() <= 0 ? 0 : Math.max(0, healthy - goal.desiredHealthy());
        Long generation = budget.getMetadata().getGeneration();
        PodDisruptionBudgetStatus status =
                new PodDisruptionBudgetStatusBuilder(currentStatus(budget))
                        .withObservedGeneration(generation)
                        .withExpectedPods(goal.expectedPods())
                        .withDesiredHealthy(goal.desiredHealthy())
                        .withCurrentHealthy(healthy)
                        .withDisruptionsAllowed(allowed)
                        .withDisruptedPods(announced)
                        .build();
        setCondition(
                status,
                allowed > 0,
                allowed > 0 ? "SufficientPods" : "InsufficientPods",
                "",
                time.wall());
        return new BudgetPlan(
                status, overdue, firstExpiry.map(expiry -> Duration.between(now, expiry)));
    }

    /** The status of a budget whose pods cannot be counted: it allows nothing. */
    static PodDisruptionBudgetStatus failed(PodDisruptionBudget budget, String why, Instant now) {
        PodDisruptionBudgetStatus status =
                new PodDisruptionBudgetStatusBuilder(currentStatus(budget))
                        .withDisruptionsAllowed(0)
                        .build();
        setCondition(status, false, "SyncFailed", why, now);
        return status;
    }

    private static Goal goal(PodDisruptionBudgetSpec spec, int pods, int scale) {
        if (spec.getMaxUnavailable() != null) {
            int unavailable = Counts.ofTotal(spec.getMaxUnavailable(), scale, true);
            return new Goal(scale, Math.max(0, scale - unavailable));
        }
        int expected = isPercentage(spec.getMinAvailable()) ? scale : pods;
        return new Goal(expected, Counts.ofTotal(spec.getMinAvailable(), expected, true));
    }

    private static boolean isPercentage(IntOrString value) {
        return value != null && value.getStrVal() != null;
    }

    private static Map<String, String> announcedPods(PodDisruptionBudget budget) {
        Map<String, String> pods = currentStatus(budget).getDisruptedPods();
        return pods == null ? Map.of() : pods;
    }

    private static PodDisruptionBudgetStatus currentStatus(PodDisruptionBudget budget) {
        return budget.getStatus() == null ? new PodDisruptionBudgetStatus() : budget.getStatus();
    }

    private static void setCondition(
            PodDisruptionBudgetStatus status,
            boolean holds,
            String reason,
            String message,
            Instant now) {
        String value = holds ? "True" : "False";
        status.setConditions(
                CONDITIONS.with(
                        status.getConditions(),
                        new ConditionBuilder()
                                .withType(CONDITION)
                                .withStatus(value)
                                .withObservedGeneration(status.getObservedGeneration())
                                .withLastTransitionTime(
                                        CONDITIONS.since(
                                                status.getConditions(), CONDITION, value, now))
                                .withReason(reason)
                                .withMessage(message)
                                .build()));
    }
}
