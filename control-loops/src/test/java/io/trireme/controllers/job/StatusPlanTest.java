package io.trireme.controllers.job;

import static io.trireme.controllers.job.JobCases.NOW;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.workload.JobStates;
import io.trireme.controllers.workload.ReconcileTime;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

class StatusPlanTest {
    private static final String FAILING =
            "'conditions':[{'type':'FailureTarget','status':'True','reason':'R','message':'m'}]";
    private static final String SUCCEEDING =
            "'conditions':[{'type':'SuccessCriteriaMet','status':'True','reason':'R','message':'m'}]";

    /**
     * Each row: the behaviour, the Job's spec and status, its pods, then the status written first,
     * the pods released after that, and the status written last.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
ended pods are named, then counted       | 'completions':5,'parallelism':1 | | ok fail run | 1 active, 1 ready, named ok a, named failed b | a b | 1 active, 1 ready, 1 succeeded, 1 failed
what a crashed run released counts once  | 'completions':5,'parallelism':1 | 'succeeded':1,'uncountedTerminatedPods':{'succeeded':['uid-x','uid-a']} | ok run | 1 active, 1 ready, 2 succeeded, named ok a | a | 1 active, 1 ready, 3 succeeded
pods counted long ago                    | 'completions':5,'parallelism':1 | 'succeeded':1,'failed':1 | ok* fail* run | 1 active, 1 ready, 1 succeeded, 1 failed | | 1 active, 1 ready, 1 succeeded, 1 failed
a pod that ends while it is deleted      | 'completions':5,'parallelism':1 | 'uncountedTerminatedPods':{'failed':['uid-a']} | ok~ run | 1 active, 1 ready, named failed a | a | 1 active, 1 ready, 1 failed
the last pod                             | 'completions':2,'parallelism':1 | 'succeeded':1 | ok | 1 succeeded, named ok a, SuccessCriteriaMet | a | 2 succeeded, SuccessCriteriaMet, Complete
an evicted pod of a work queue has failed | 'parallelism':2 | | ok run~ | 1 terminating, named ok a, named failed b, SuccessCriteriaMet | a b | 1 terminating, 1 succeeded, 1 failed, SuccessCriteriaMet
a pod that still terminates holds it up  | 'completions':1,'parallelism':1 | | ok run~* | 1 terminating, named ok a, SuccessCriteriaMet | a | 1 terminating, 1 succeeded, SuccessCriteriaMet
failing is announced while pods run      | 'parallelism':2,'backoffLimit':0 | | fail run | 1 active, 1 ready, named failed a, FailureTarget | a | 1 active, 1 ready, 1 failed, FailureTarget
then they are deleted and have failed    | 'parallelism':2,'backoffLimit':0 | 'failed':1,FAILING | run | 1 terminating, 1 failed, named failed a, FailureTarget | a | 1 terminating, 2 failed, FailureTarget
it has failed when they are gone         | 'parallelism':2,'backoffLimit':0 | 'failed':2,'terminating':1,FAILING | | 2 failed, FailureTarget | | 2 failed, FailureTarget, Failed
surplus pods leave no trace              | 'completions':9,'parallelism':1 | | run run | 1 active, 1 ready, 1 terminating | | 1 active, 1 ready, 1 terminating
created pods are active at once          | 'completions':9,'parallelism':3 | | run | 3 active, 1 ready | | 3 active, 1 ready
ignored failures                         | 'parallelism':1,'podFailurePolicy':{'rules':[{'action':'Ignore','onPodConditions':[{'type':'DisruptionTarget','status':'True'}]}]} | | fail@1! | nothing | a | nothing
""")
    void countsEachEndOnce(
            String behaviour,
            String spec,
            String status,
            String pods,
            String named,
            String released,
            String counted) {
        assertWrites(spec, status, pods, named, released, counted);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
an index needs no uid                    | 'completions':4,'parallelism':1 | 'completedIndexes':'0','succeeded':1 | 1=ok 2=run | 1 active, 1 ready, 2 succeeded, completed 0,1 | a | 1 active, 1 ready, 2 succeeded, completed 0,1
an index counts once                     | 'completions':4,'parallelism':1 | 'completedIndexes':'1','succeeded':1 | 1=ok 2=run | 1 active, 1 ready, 1 succeeded, completed 1 | a | 1 active, 1 ready, 1 succeeded, completed 1
an index that is none any more           | 'completions':2,'parallelism':2 | | 0=run 1=run 7=ok | 2 active, 2 ready | c | 2 active, 2 ready
the last index                           | 'completions':2,'parallelism':2 | 'completedIndexes':'0','succeeded':1 | 1=ok | 2 succeeded, completed 0,1, SuccessCriteriaMet | a | 2 succeeded, completed 0,1, SuccessCriteriaMet, Complete
others leave no trace after a success    | 'completions':3,'parallelism':3 | 'completedIndexes':'0','succeeded':1,SUCCEEDING | 1=run 2=run~ | 2 terminating, 1 succeeded, completed 0, SuccessCriteriaMet | a b | 2 terminating, 1 succeeded, completed 0, SuccessCriteriaMet
a failed pod waits for its replacement   | 'completions':1,'parallelism':1,'backoffLimitPerIndex':1 | | 0=fail@1 | failed indexes none | | failed indexes none
then it is counted                       | 'completions':1,'parallelism':1,'backoffLimitPerIndex':1 | | 0=fail 0=run+1 | 1 active, 1 ready, failed indexes none, named failed a | a | 1 active, 1 ready, 1 failed, failed indexes none
an index that is given up                | 'completions':3,'parallelism':3,'backoffLimitPerIndex':0 | | 0=fail 1=run 2=run | 2 active, 2 ready, failed indexes 0, named failed a | a | 2 active, 2 ready, 1 failed, failed indexes 0
one that the Job ended for has not failed | 'completions':3,'parallelism':3,'backoffLimitPerIndex':0,'maxFailedIndexes':0 | 'failedIndexes':'0','failed':1,FAILING | 1=run | 1 terminating, 1 failed, failed indexes 0, named failed a, FailureTarget | a | 1 terminating, 2 failed, failed indexes 0, FailureTarget
""")
    void countsIndexes(
            String behaviour,
            String spec,
            String status,
            String pods,
            String named,
            String released,
            String counted) {
        assertWrites("'completionMode':'Indexed'," + spec, status, pods, named, released, counted);
    }

    private static void assertWrites(
            String spec,
            String status,
            String pods,
            String named,
            String released,
            String counted) {
        String written =
                status == null
                        ? null
                        : status.replace("FAILING", FAILING).replace("SUCCEEDING", SUCCEEDING);
        StatusPlan plan = plan(JobCases.job(spec, written), JobCases.pods(pods));

        assertEquals(named, describe(plan.noted()));
        assertEquals(released == null ? "" : released, names(plan.release()));
        assertEquals(counted, describe(plan.counted(uids(plan.release()), NOW)));
    }

    @Test
    void releasesThatFailAreCountedLater() {
        Job job = JobCases.job("'completions':5,'parallelism':1", "");
        StatusPlan plan = plan(job, JobCases.pods("ok ok run"));

        assertEquals(
                "1 active, 1 ready, 1 succeeded, named ok b",
                describe(plan.counted(Set.of("uid-a"), NOW)));
    }

    @Test
    void aStatusNamesAtMost500Pods() {
        Job job = JobCases.job("'completions':600,'parallelism':600", "");
        StatusPlan plan =
                plan(job, JobCases.pods(String.join(" ", Collections.nCopies(600, "ok"))));

        assertEquals(500, plan.release().size());
        JobStatus counted = plan.counted(uids(plan.release()), NOW);
        assertEquals(500, counted.getSucceeded());
        assertTrue(JobStates.condition(counted, "Complete").isEmpty());
    }

    @Test
    void timeBeginsWhenAJobStartsAndEachTimeItIsResumed() {
        String spec = "'parallelism':1,'suspend':";
        assertNull(start(spec + "true", ""));
        assertEquals(NOW.toString(), start(spec + "false", ""));
        String earlier = "'startTime':'2026-01-01T00:01:00Z'";
        assertEquals("2026-01-01T00:01:00Z", start(spec + "false", earlier));
        assertNull(start(spec + "true", earlier));
        String suspended =
                ",'conditions':[{'type':'Suspended','status':'True','reason':'JobSuspended'}]";
        assertEquals(NOW.toString(), start(spec + "false", earlier + suspended));
    }

    @Test
    void workQueueThatSuspensionCompletesIsNotReportedAsSuspended() {
        Job job =
                JobCases.job(
                        "'parallelism':2,'suspend':true", "'startTime':'2026-01-01T00:01:00Z'");

        JobStatus status = plan(job, JobCases.pods("ok run")).noted();

        assertEquals(List.of(), status.getConditions());
        assertEquals("2026-01-01T00:01:00Z", status.getStartTime());
    }

    private static String start(String spec, String status) {
        return plan(JobCases.job(spec, status), List.of()).noted().getStartTime();
    }

    /** Or each look at a Job would write its status again. */
    @Test
    void aStatusIsTheSameWhenReadBack() {
        JobStatus status = plan(JobCases.job("'parallelism':1", ""), JobCases.pods("run")).noted();

        assertEquals(status, ObjectCodec.copy(status));
    }

    /** As if all steps of the Job's plan succeeded. */
    private static StatusPlan plan(Job job, List<Pod> pods) {
        var state = new JobState(job, pods, Set.of());
        JobPlan plan =
                JobPlan.of(
                        state,
                        new KnownJob("uid-job").backoff(state, ReconcileTime.at(NOW)),
                        ReconcileTime.at(NOW));
        return StatusPlan.of(state, plan, plan.create().size(), plan.delete(), NOW);
    }

    private static Set<String> uids(List<Pod> pods) {
        return pods.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
    }

    private static String names(List<Pod> pods) {
        return pods.stream()
                .map(pod -> pod.getMetadata().getName())
                .collect(Collectors.joining(" "));
    }

    private static String describe(JobStatus status) {
        List<String> words = new ArrayList<>();
        count(words, status.getActive(), "active");
        count(words, status.getReady(), "ready");
        count(words, status.getTerminating(), "terminating");
        count(words, status.getSucceeded(), "succeeded");
        count(words, status.getFailed(), "failed");
        if (status.getCompletedIndexes() != null) {
            words.add("completed " + status.getCompletedIndexes());
        }
        if (status.getFailedIndexes() != null) {
            String failed = status.getFailedIndexes();
            words.add("failed indexes " + (failed.isEmpty() ? "none" : failed));
        }
        status.getUncountedTerminatedPods()
                .getSucceeded()
                .forEach(uid -> words.add(uid.replace("uid-", "named ok ")));
        status.getUncountedTerminatedPods()
                .getFailed()
                .forEach(uid -> words.add(uid.replace("uid-", "named failed ")));
        status.getConditions().forEach(condition -> words.add(condition.getType()));
        return words.isEmpty() ? "nothing" : String.join(", ", words);
    }

    private static void count(List<String> words, Integer count, String what) {
        if (count != null && count > 0) {
            words.add(count + " " + what);
        }
    }
}
