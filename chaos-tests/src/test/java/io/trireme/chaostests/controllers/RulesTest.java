package io.trireme.chaostests.controllers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Good histories, and a bad one of each kind. */
final class RulesTest {
    private static final String SETS = "apps/replicasets";

    private final StoredObjects objects = new StoredObjects();

    private static String replicas(int count) {
        return "{'spec':{'replicas':" + count + "}}";
    }

    /** Two replicas, a surge of one, and both serve. */
    private void rolledOut() {
        objects.put(SETS, "old", replicas(2)).pod("a", "old").pod("b", "old");
        objects.ready("a", "old").ready("b", "old");
    }

    @Test
    void rolloutWithinItsBoundsIsRight() {
        rolledOut();
        objects.put(SETS, "new", replicas(1)).pod("c", "new").ready("c", "new");
        objects.put(SETS, "old", replicas(1)).going("a", "old").delete("core/pods", "a");

        assertEquals(List.of(), objects.violations(new RolloutRules(3, 2)));
    }

    @Test
    void moreThanTheSurgeIsWrong() {
        rolledOut();
        objects.put(SETS, "new", replicas(2));

        assertEquals(
                List.of("at 7 the sets want 4 pods, and 3 are allowed: {new=2, old=2}"),
                objects.violations(new RolloutRules(3, 2)));
    }

    @Test
    void podThatItsSetDidNotWantIsWrong() {
        rolledOut();
        objects.put(SETS, "new", replicas(1)).pod("c", "new").pod("d", "new");

        assertEquals(
                List.of("d was made at 9, when its set had as many as it wants: {new=1, old=2}"),
                objects.violations(new RolloutRules(3, 2)));
    }

    @Test
    void tooFewPodsThatServeAreWrong() {
        rolledOut();
        objects.going("a", "old");

        assertEquals(
                List.of("at 7 only 1 pods serve, and 2 must"),
                objects.violations(new RolloutRules(3, 2)));
    }

    @Test
    void ordinalsInOrderAreRight() {
        objects.put("apps/statefulsets", "db", replicas(2));
        objects.pod("db-0", "db").ready("db-0", "db").pod("db-1", "db");

        assertEquals(List.of(), objects.violations(new OrdinalRules()));
    }

    @Test
    void ordinalTwiceTooEarlyOrNeverIsWrong() {
        objects.put("apps/statefulsets", "db", replicas(3));
        objects.pod("db-0", "db").delete("core/pods", "db-0").pod("db-0", "db").pod("db-1", "db");

        assertEquals(
                List.of(
                        "db-0 was made at 3 and again at 5",
                        "db-1 was made at 6, when db-0 did not serve",
                        "db-2 was never made"),
                objects.violations(new OrdinalRules()));
    }

    private void job(int succeeded) {
        objects.put(
                "batch/jobs",
                "job",
                "{'spec':{'completions':2,'parallelism':1},'status':{'succeeded':%d}}"
                        .formatted(succeeded));
    }

    private void jobPod(String name, int index, String phase) {
        objects.pod(
                name,
                "job",
                "'annotations':{'batch.kubernetes.io/job-completion-index':'" + index + "'},",
                "'phase':'" + phase + "'");
    }

    @Test
    void jobThatCountsEachIndexOnceIsRight() {
        job(0);
        jobPod("a", 0, "Running");
        jobPod("a", 0, "Succeeded");
        job(1);
        jobPod("b", 1, "Running");
        jobPod("b", 1, "Succeeded");
        job(2);

        assertEquals(List.of(), objects.violations(new IndexedJobRules()));
    }

    @Test
    void indexTwiceTooManyAtOnceAndLostCountsAreWrong() {
        job(1);
        jobPod("a", 0, "Running");
        jobPod("b", 0, "Running");
        job(0);

        assertEquals(
                List.of(
                        "job/0 has a and, made at 4, b",
                        "with b, made at 4, 2 pods run, and 1 may",
                        "at 5 0 pods of job had succeeded, and 1 before",
                        "job ended with 0 pods succeeded and 0 failed, of 2",
                        "job had pods for 1 indexes of 2"),
                objects.violations(new IndexedJobRules()));
    }

    @Test
    void namespaceThatGoesLastIsRight() {
        objects.pod("a", "").delete("core/pods", "a").deleteNamespace();

        assertEquals(List.of(), objects.violations(new NamespaceRules()));
    }

    @Test
    void whatOutlivesItsNamespaceIsWrong() {
        objects.pod("a", "").deleteNamespace().pod("b", "");

        assertEquals(
                List.of(
                        "shop went at 3 and left [core/pods shop/a]",
                        "core/pods shop/b came at 4, and its namespace went at 3"),
                objects.violations(new NamespaceRules()));
    }
}
