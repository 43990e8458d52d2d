package io.trireme.controllers.disruption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import io.trireme.controllers.workload.ReconcileTime;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

class BudgetPlanTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:10:00Z");

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    behaviour                                  | min | max | scale | ready | not | status
                    a number is of the pods there are          | 2   |     | 9     | 3     | 0   | 3 2 3 1
                    too few healthy pods allow nothing         | 2   |     | 9     | 2     | 1   | 3 2 2 0
                    fewer than asked for allow nothing         | 2   |     | 9     | 1     | 1   | 2 2 1 0
                    no pod at all allows nothing               | 0   |     | 9     | 0     | 0   | 0 0 0 0
                    a percentage is of the owners' replicas    | 50% |     | 4     | 4     | 0   | 4 2 4 2
                    a minimum percentage is rounded up         | 50% |     | 5     | 5     | 0   | 5 3 5 2
                    100% lets nobody go                        |100% |     | 3     | 3     | 0   | 3 3 3 0
                    unavailable ones are of owners' replicas   |     | 1   | 4     | 4     | 0   | 4 3 4 1
                    pods that wait count as unavailable        |     | 1   | 4     | 3     | 1   | 4 3 3 0
                    an unavailable percentage is rounded up    |     | 30% | 3     | 3     | 0   | 3 2 3 1
                    none may be unavailable                    |     | 0   | 3     | 3     | 0   | 3 3 3 0
                    more unavailable than there are is all     |     | 9   | 3     | 2     | 1   | 3 0 2 2
                    owners that want none expect none          |     | 1   | 0     | 1     | 0   | 0 0 1 0
                    """)
    void statusCountsPods(
            String behaviour,
            String min,
            String max,
            int scale,
            int ready,
            int not,
            String status) {
        PodDisruptionBudget budget = budget(min, max);

        BudgetPlan plan = BudgetPlan.of(budget, pods(ready, not), scale, ReconcileTime.at(NOW));

        PodDisruptionBudgetStatus after = plan.status();
        assertEquals(
                status,
                "%d %d %d %d"
                        .formatted(
                                after.getExpectedPods(),
                                after.getDesiredHealthy(),
                                after.getCurrentHealthy(),
                                after.getDisruptionsAllowed()),
                behaviour);
        boolean allowed = after.getDisruptionsAllowed() > 0;
        assertEquals(allowed ? "True" : "False", condition(after).getStatus());
        assertEquals(allowed ? "SufficientPods" : "InsufficientPods", condition(after).getReason());
        assertEquals(7L, after.getObservedGeneration());
        assertEquals(Optional.empty(), plan.lookAgain());
    }

    @ParameterizedTest
    @CsvSource({"1,,false", "50%,,true", ",1,true", ",50%,true"})
    void ownersAreAskedOnlyWhereTheirReplicasCount(String min, String max, boolean needed) {
        assertEquals(needed, BudgetPlan.needsScale(budget(min, max)));
    }

    @Test
    void announcedPodCountsAsGoneForTwoMinutes() {
        PodDisruptionBudget budget = announced("ready-0", NOW.minusSeconds(119));

        BudgetPlan plan = BudgetPlan.of(budget, pods(3, 0), 0, ReconcileTime.at(NOW));

        assertEquals(2, plan.status().getCurrentHealthy());
        assertEquals(0, plan.status().getDisruptionsAllowed());
        assertEquals(Set.of("ready-0"), plan.status().getDisruptedPods().keySet());
        assertEquals(Optional.of(Duration.ofSeconds(1)), plan.lookAgain());
        assertEquals(List.of(), plan.overdue());
    }

    @Test
    void announcementThatNobodyFollowedIsDroppedAndReported() {
        PodDisruptionBudget budget = announced("ready-0", NOW.minusSeconds(120));

        BudgetPlan plan = BudgetPlan.of(budget, pods(3, 0), 0, ReconcileTime.at(NOW));

        assertEquals(3, plan.status().getCurrentHealthy());
        assertEquals(Map.of(), plan.status().getDisruptedPods());
        assertEquals(
                List.of("ready-0"),
                plan.overdue().stream().map(pod -> pod.getMetadata().getName()).toList());
        assertEquals(Optional.empty(), plan.lookAgain());
    }

    @Test
    void announcementEndsWhenThePodIsBeingDeletedOrGone() {
        List<Pod> pods = new ArrayList<>(pods(2, 0));
        pods.add(
                new PodBuilder(pod("going", true))
                        .editMetadata()
                        .withDeletionTimestamp("2026-01-01T00:10:30Z")
                        .endMetadata()
                        .build());

        BudgetPlan going = BudgetPlan.of(announced("going", NOW), pods, 0, ReconcileTime.at(NOW));
        BudgetPlan gone =
                BudgetPlan.of(announced("gone", NOW), pods(2, 0), 0, ReconcileTime.at(NOW));

        assertEquals(Map.of(), going.status().getDisruptedPods());
        assertEquals(2, going.status().getCurrentHealthy());
        assertEquals(3, going.status().getExpectedPods());
        assertEquals(Map.of(), gone.status().getDisruptedPods());
    }

    @Test
    void conditionKeepsItsTimeWhileItsStatusStays() {
        PodDisruptionBudget budget = budget("2", null);
        budget.setStatus(BudgetPlan.of(budget, pods(3, 0), 0, ReconcileTime.at(NOW)).status());

        var same = BudgetPlan.of(budget, pods(3, 0), 0, ReconcileTime.at(NOW.plusSeconds(60)));
        var other = BudgetPlan.of(budget, pods(2, 0), 0, ReconcileTime.at(NOW.plusSeconds(60)));

        assertEquals(budget.getStatus(), same.status(), "nothing to write");
        assertEquals("2026-01-01T00:11:00Z", condition(other.status()).getLastTransitionTime());
    }

    @Test
    void budgetThatCannotBeCountedAllowsNothingAndSaysWhy() {
        PodDisruptionBudget budget = budget("2", null);
        budget.setStatus(BudgetPlan.of(budget, pods(3, 0), 0, ReconcileTime.at(NOW)).status());

        PodDisruptionBudgetStatus failed = BudgetPlan.failed(budget, "no idea", NOW);

        assertEquals(0, failed.getDisruptionsAllowed());
        assertEquals("SyncFailed", condition(failed).getReason());
        assertEquals("no idea", condition(failed).getMessage());
        assertEquals("False", condition(failed).getStatus());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    evicted and not deleted      | True  | EvictionByEvictionAPI | Running | true
                    taken back already           | False |                       | Running | false
                    ended by its kubelet         | True  | TerminationByKubelet  | Running | false
                    over                         | True  | EvictionByEvictionAPI | Failed  | false
                    """)
    void onlyConditionsOfFailedEvictionsGoStale(
            String behaviour, String status, String reason, String phase, boolean stale) {
        Pod pod =
                new PodBuilder(pod("a", true))
                        .editStatus()
                        .withPhase(phase)
                        .addNewCondition()
                        .withType("DisruptionTarget")
                        .withStatus(status)
                        .withReason(reason)
                        .withLastTransitionTime("2026-01-01T00:08:30Z")
                        .endCondition()
                        .endStatus()
                        .build();

        Optional<Instant> expiry =
                StaleCondition.since(pod).map(at -> at.plus(StaleCondition.AGE_MAX));

        assertEquals(stale, expiry.isPresent(), behaviour);
        if (stale) {
            assertEquals(Instant.parse("2026-01-01T00:10:30Z"), expiry.get());
            Pod cleared = StaleCondition.cleared(pod, NOW);
            assertFalse(StaleCondition.since(cleared).isPresent());
            assertTrue(cleared.getStatus().getConditions().contains(condition(pod, "Ready")));
        }
    }

    private static Object condition(Pod pod, String type) {
        return pod.getStatus().getConditions().stream()
                .filter(one -> one.getType().equals(type))
                .findFirst()
                .orElseThrow();
    }

    private static Condition condition(PodDisruptionBudgetStatus status) {
        assertEquals(1, status.getConditions().size());
        assertEquals("DisruptionAllowed", status.getConditions().getFirst().getType());
        return status.getConditions().getFirst();
    }

    private static PodDisruptionBudget budget(String min, String max) {
        return new PodDisruptionBudgetBuilder()
                .withNewMetadata()
                .withName("pdb")
                .withGeneration(7L)
                .endMetadata()
                .withNewSpec()
                .withMinAvailable(value(min))
                .withMaxUnavailable(value(max))
                .endSpec()
                .build();
    }

    private static IntOrString value(String text) {
        if (text == null) {
            return null;
        }
        return text.endsWith("%") ? new IntOrString(text) : new IntOrString(Integer.valueOf(text));
    }

    private static PodDisruptionBudget announced(String pod, Instant at) {
        return new PodDisruptionBudgetBuilder(budget("2", null))
                .withNewStatus()
                .addToDisruptedPods(pod, at.toString())
                .endStatus()
                .build();
    }

    private static List<Pod> pods(int ready, int notReady) {
        List<Pod> pods = new ArrayList<>();
        for (int i = 0; i < ready; i++) {
            pods.add(pod("ready-" + i, true));
        }
        for (int i = 0; i < notReady; i++) {
            pods.add(pod("waiting-" + i, false));
        }
        return pods;
    }

    private static Pod pod(String name, boolean ready) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewStatus()
                .withPhase("Running")
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready ? "True" : "False")
                .endCondition()
                .endStatus()
                .build();
    }
}
