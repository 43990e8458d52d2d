package io.trireme.chaostests.controllers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class SchedulingRulesTest {
    private static final String DELETED = "'deletionTimestamp':'2026-01-01T00:00:00Z',";
    private static final String PREEMPTED = "'conditions':[{'reason':'PreemptionByScheduler'}]";
    private static final String APART =
            "'affinity':{'podAntiAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':"
                    + "[{'labelSelector':{'matchLabels':{'app':'a'}}}]}},";

    private final StoredObjects stored = new StoredObjects();

    private void put(
            String name, String node, int cpus, String metadata, String spec, String status) {
        stored.put(
                "core/pods",
                name,
                ("{'metadata':{%s'labels':{'app':'a'}},'spec':{%s'nodeName':'%s',"
                                + "'containers':[{'resources':{'requests':{'cpu':'%d'}}}]},'status':{%s}}")
                        .formatted(metadata, spec, node, cpus, status));
    }

    private void pod(String name, String node, int cpus) {
        put(name, node, cpus, "", "", "");
    }

    private void urgent(String node) {
        put("urgent", node, 2, "", "'priority':10,", "");
    }

    private void preempt(String name) {
        put(name, "n1", 2, DELETED, "", PREEMPTED);
    }

    private void fill() {
        pod("a", "n1", 2);
        pod("b", "n1", 2);
    }

    private List<String> violations() {
        return stored.violations(new SchedulingRules(Map.of("n1", 4)));
    }

    @Test
    void preemptionOfWhatIsNeededPasses() {
        fill();
        urgent("");
        preempt("a");
        stored.delete("core/pods", "a");
        urgent("n1");
        pod("replacement", "", 2);
        assertEquals(List.of(), violations());
    }

    @Test
    void bindingBeforeTheVictimIsGoneOvercommits() {
        fill();
        urgent("");
        preempt("a");
        urgent("n1");
        assertEquals(
                List.of("revision 6: urgent was bound to n1, which overcommits it: 6 of 4 CPUs"),
                violations());
    }

    @Test
    void antiAffinityOfThePodThatIsThereCounts() {
        put("a", "n1", 0, "", APART, "");
        pod("b", "n1", 0);
        assertEquals(
                List.of("revision 3: b was bound to n1, which breaks the anti-affinity with a"),
                violations());
    }

    @Test
    void secondVictimForOnePreemptorIsNeedless() {
        fill();
        urgent("");
        preempt("a");
        preempt("b");
        assertEquals(
                List.of(
                        "revision 6: b was preempted needlessly: earlier victims had made enough space"),
                violations());
    }

    @Test
    void victimWithoutPreemptorIsNeedlessEvenIfDeletedAtOnce() {
        put("a", "n1", 2, "", "", PREEMPTED);
        stored.delete("core/pods", "a");
        assertEquals(
                List.of(
                        "revision 3: a was preempted needlessly: no pod of higher priority was pending"),
                violations());
    }

    @Test
    void podThatFitsMustNotStayPending() {
        pod("a", "n1", 2);
        pod("b", "", 2);
        assertEquals(List.of("b is pending in the end, but fits on n1"), violations());
    }
}
