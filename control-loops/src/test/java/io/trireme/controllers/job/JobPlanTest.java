package io.trireme.controllers.job;

import static io.trireme.controllers.job.JobCases.NOW;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.controllers.workload.ReconcileTime;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Each row: a documented behaviour, the Job's spec and status, its pods, and what is to be done.
 */
class JobPlanTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
parallel pods up to the parallelism        | 'completions':5,'parallelism':2 | | | create 2
no more than are left to complete          | 'completions':5,'parallelism':4 | 'succeeded':3 | run | create 1
named ends are not run again               | 'completions':2,'parallelism':2 | 'uncountedTerminatedPods':{'succeeded':['uid-x']} | | create 1
complete when all completions are there    | 'completions':2,'parallelism':2 | 'succeeded':1 | ok | ends CompletionsReached
not complete while a pod is left over      | 'completions':1,'parallelism':2 | | ok new | delete b
no completions asked for                   | 'completions':0,'parallelism':1 | | | ends CompletionsReached
a work queue runs in parallel              | 'parallelism':3 | | run | create 2
a work queue grows no more after a success | 'parallelism':3 | | ok run | nothing
a work queue is done when all have ended   | 'parallelism':3 | | ok fail | ends CompletionsReached
more parallelism                           | 'completions':9,'parallelism':3 | | run | create 2
less parallelism, what runs least goes     | 'completions':9,'parallelism':1 | | run new run | delete b a
parallelism 0 pauses                       | 'completions':9,'parallelism':0 | | run | delete a
suspended: all pods go                     | 'completions':9,'parallelism':2,'suspend':true | | run run | delete a b
suspended: none come                       | 'completions':9,'parallelism':2,'suspend':true | | | nothing
a failed pod is replaced after 10 s        | 'completions':2,'parallelism':1 | | fail@4 | again 6
then after 20 s                            | 'completions':2,'parallelism':1 | 'failed':1 | fail@90* fail@5 | again 15
after 10 min at most                       | 'completions':2,'parallelism':1,'backoffLimit':99 | 'failed':7 | fail@9* fail@8* fail@7* fail@6* fail@5* fail@4* fail@3* fail@1 | again 599
a success ends the back-off                | 'completions':3,'parallelism':1 | 'failed':1 | fail@9* ok@8 | create 1
a failure of this moment                   | 'completions':2,'parallelism':1 | | fail@0 | again 10
the back-off limit                         | 'completions':2,'parallelism':2,'backoffLimit':1 | 'failed':1 | fail run | ends BackoffLimitExceeded
the back-off limit 0                       | 'parallelism':1,'backoffLimit':0 | | fail | ends BackoffLimitExceeded
pods are deleted once the end is announced | 'parallelism':2,'backoffLimit':0 | 'conditions':[{'type':'FailureTarget','status':'True','reason':'R','message':'m'}] | fail run | ends R, delete b
a pod being deleted counts as failed       | 'parallelism':1,'backoffLimit':0 | | run~ | ends BackoffLimitExceeded
restarts count with OnFailure              | 'parallelism':1,'backoffLimit':2,'template':{'spec':{'restartPolicy':'OnFailure','containers':[]}} | | run/2 | ends BackoffLimitExceeded
fewer restarts do not end it               | 'parallelism':1,'backoffLimit':2,'template':{'spec':{'restartPolicy':'OnFailure','containers':[]}} | | run/1 | nothing
one restart with the limit 0               | 'parallelism':1,'backoffLimit':0,'template':{'spec':{'restartPolicy':'OnFailure','containers':[]}} | | run/1 | ends BackoffLimitExceeded
active for too long                        | 'parallelism':1,'activeDeadlineSeconds':60 | 'startTime':'2026-01-01T00:09:00Z' | run | ends DeadlineExceeded
the deadline comes                         | 'parallelism':1,'activeDeadlineSeconds':60 | 'startTime':'2026-01-01T00:09:10Z' | run | again 10
no deadline while suspended                | 'parallelism':1,'activeDeadlineSeconds':60,'suspend':true | 'startTime':'2026-01-01T00:09:00Z' | | nothing
only ended pods are replaced               | 'parallelism':1,'podReplacementPolicy':'Failed' | | run~ | nothing
ended ones are                             | 'parallelism':1,'podReplacementPolicy':'Failed' | | fail~ | create 1
by default those being deleted are, too    | 'parallelism':1 | | run@10~ | create 1
the largest Job starts with one burst      | 'completions':2147483647,'parallelism':2147483647 | | | create 500
the largest deadline is far away           | 'parallelism':1,'activeDeadlineSeconds':9223372036854775807 | 'startTime':'2026-01-01T00:10:00Z' | run | again 316224000000
the largest count of successes             | 'completions':2147483647,'parallelism':1 | 'succeeded':2147483647 | ok | ends CompletionsReached
the largest count of failures              | 'parallelism':1,'backoffLimit':2147483647 | 'failed':2147483647 | fail | ends BackoffLimitExceeded
a pod that was given up and is needed      | 'parallelism':1 | | run* | track a
""")
    void plansPods(String behaviour, String spec, String status, String pods, String expected) {
        assertPlan(spec, status, pods, expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
one pod for each index                     | 'completions':3,'parallelism':2 | | | create 0 1
indexes that are done or run are not taken | 'completions':5,'parallelism':3 | 'completedIndexes':'0,2' | 1=run 3=ok | create 4
failed ones are tried again                | 'completions':2,'parallelism':2 | | 0=run 1=fail | create 1
complete with the last index               | 'completions':3,'parallelism':3 | 'completedIndexes':'0,2','succeeded':2 | 1=ok | ends CompletionsReached
two pods of one index                      | 'completions':2,'parallelism':2 | | 0=run 0=new 1=run | delete b
indexes that are none                      | 'completions':2,'parallelism':2 | | 0=run 2=run run | delete b c
elastic: grows                             | 'completions':4,'parallelism':4 | | 0=run 1=run | create 2 3
elastic: shrinks                           | 'completions':1,'parallelism':1 | 'completedIndexes':'2','succeeded':1 | 0=run 1=run | delete b
elastic: what is beyond does not count     | 'completions':2,'parallelism':2 | 'completedIndexes':'0,5','succeeded':2 | | create 1
only ended pods are replaced               | 'completions':2,'parallelism':2,'podReplacementPolicy':'Failed' | | 0=run~ 1=run | nothing
a limit for each index                     | 'completions':3,'parallelism':3,'backoffLimitPerIndex':1 | | 0=fail 1=run 2=run | create 0
that index is given up                     | 'completions':3,'parallelism':3,'backoffLimitPerIndex':1 | | 0=fail+1 1=run 2=run | nothing
each index waits for itself                | 'completions':3,'parallelism':1,'backoffLimitPerIndex':1 | | 0=fail@3 | create 1, again 7
it waits longer each time                  | 'completions':1,'parallelism':1,'backoffLimitPerIndex':5 | | 0=fail@3+2 | again 37
all have ended, some failed                | 'completions':2,'parallelism':2,'backoffLimitPerIndex':0 | | 0=fail 1=ok | ends FailedIndexes
too many failed indexes                    | 'completions':9,'parallelism':2,'backoffLimitPerIndex':0,'maxFailedIndexes':1 | 'failedIndexes':'3' | 0=fail 1=run | ends MaxFailedIndexesExceeded
as many as may fail                        | 'completions':9,'parallelism':2,'backoffLimitPerIndex':0,'maxFailedIndexes':2 | 'failedIndexes':'3' | 0=fail 1=run | create 2
none may fail                              | 'completions':9,'parallelism':2,'backoffLimitPerIndex':1,'maxFailedIndexes':0 | | 0=fail+1 1=run | ends MaxFailedIndexesExceeded
one that is tried again has not failed     | 'completions':9,'parallelism':2,'backoffLimitPerIndex':1,'maxFailedIndexes':0 | | 0=fail 1=run | create 0
too many, and they were the last           | 'completions':2,'parallelism':2,'backoffLimitPerIndex':0,'maxFailedIndexes':0 | 'completedIndexes':'1' | 0=fail | ends MaxFailedIndexesExceeded
a rule fails an index before its limit     | 'completions':9,'parallelism':2,'backoffLimitPerIndex':5,'maxFailedIndexes':0,'podFailurePolicy':{'rules':[{'action':'FailIndex','onExitCodes':{'operator':'In','values':[42]}}]} | | 0=fail/42 1=run | ends MaxFailedIndexesExceeded
success of certain indexes                 | 'completions':3,'parallelism':3,'successPolicy':{'rules':[{'succeededIndexes':'1-2'}]} | 'completedIndexes':'1' | 0=run 2=ok | ends SuccessPolicy
some of certain indexes                    | 'completions':9,'parallelism':3,'successPolicy':{'rules':[{'succeededIndexes':'0-8','succeededCount':1}]} | | 0=run 2=ok 3=run | ends SuccessPolicy
any indexes, enough of them                | 'completions':9,'parallelism':2,'successPolicy':{'rules':[{'succeededIndexes':'7'},{'succeededCount':2}]} | 'completedIndexes':'1' | 0=run 2=ok | ends SuccessPolicy
not enough of them                         | 'completions':9,'parallelism':1,'successPolicy':{'rules':[{'succeededCount':2}]} | | 0=run 2=ok | nothing
the largest index gets its pod             | 'completions':2147483647,'parallelism':2 | 'completedIndexes':'0-2147483644' | 2147483645=run | create 2147483646
the largest count of failures of an index  | 'completions':1,'parallelism':1,'backoffLimitPerIndex':2147483647 | | 0=fail@3+2147483646 | again 597
a failure of the Job goes before           | 'completions':3,'parallelism':3,'backoffLimit':0,'successPolicy':{'rules':[{'succeededCount':1}]} | | 0=fail 2=ok | ends BackoffLimitExceeded
""")
    void plansIndexes(String behaviour, String spec, String status, String pods, String expected) {
        assertPlan("'completionMode':'Indexed'," + spec, status, pods, expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
exit code fails the Job     | {'action':'FailJob','onExitCodes':{'operator':'In','values':[42]}} | fail/42 run | ends PodFailurePolicy: Container c for pod shop/a failed with exit code 42 matching FailJob rule at index 0
other exit codes do not     | {'action':'FailJob','onExitCodes':{'operator':'In','values':[42]}} | fail/1 run | ends BackoffLimitExceeded
all but some exit codes     | {'action':'FailJob','onExitCodes':{'operator':'NotIn','values':[1,2]}} | fail/3 run | ends PodFailurePolicy: Container c for pod shop/a failed with exit code 3 matching FailJob rule at index 0
another container's code    | {'action':'FailJob','onExitCodes':{'containerName':'d','operator':'In','values':[42]}} | fail/42 run | ends BackoffLimitExceeded
a condition fails the Job   | {'action':'FailJob','onPodConditions':[{'type':'DisruptionTarget','status':'True'}]} | fail! run | ends PodFailurePolicy: Pod shop/a has condition DisruptionTarget matching FailJob rule at index 0
disruptions are ignored     | {'action':'Ignore','onPodConditions':[{'type':'DisruptionTarget','status':'True'}]} | fail! run | create 1
the first rule that matches | {'action':'Count','onExitCodes':{'operator':'In','values':[42]}},{'action':'FailJob','onExitCodes':{'operator':'In','values':[42]}} | fail/42 run | ends BackoffLimitExceeded
a pod that has not ended    | {'action':'FailJob','onPodConditions':[{'type':'DisruptionTarget','status':'True'}]} | run!~ run | nothing
""")
    void followsThePodFailurePolicy(String behaviour, String rules, String pods, String expected) {
        String spec =
                "'parallelism':2,'backoffLimit':0,'podFailurePolicy':{'rules':[" + rules + "]}";
        var state = new JobState(JobCases.job(spec, ""), JobCases.pods(pods), Set.of());

        JobPlan plan = JobPlan.of(state, PodBackoff.NONE, ReconcileTime.at(NOW));

        String message =
                plan.verdict()
                        .filter(one -> one.reason().equals("PodFailurePolicy"))
                        .map(one -> ": " + one.message())
                        .orElse("");
        assertEquals(expected, describe(plan) + message);
    }

    @ParameterizedTest
    @CsvSource({"'', -86400", "'', 86400", "indexed, -86400", "indexed, 86400"})
    void backoffIgnoresAClockStep(String mode, long step) {
        String spec =
                mode.isEmpty()
                        ? "'parallelism':1"
                        : "'completionMode':'Indexed','completions':1,'backoffLimitPerIndex':1";
        var state = new JobState(JobCases.job(spec, ""), JobCases.pods("0=fail@4"), Set.of());
        var time = new ReconcileTime(NOW.plusSeconds(step), NOW, UnaryOperator.identity());

        assertEquals(
                "again 6",
                describe(JobPlan.of(state, new KnownJob("uid-job").backoff(state, time), time)));
    }

    private static void assertPlan(String spec, String status, String pods, String expected) {
        var state = new JobState(JobCases.job(spec, status), JobCases.pods(pods), Set.of());
        PodBackoff backoff = new KnownJob("uid-job").backoff(state, ReconcileTime.at(NOW));
        assertEquals(expected, describe(JobPlan.of(state, backoff, ReconcileTime.at(NOW))));
    }

    private static String describe(JobPlan plan) {
        List<String> steps = new ArrayList<>();
        plan.verdict().ifPresent(one -> steps.add("ends " + one.reason()));
        if (!plan.delete().isEmpty()) {
            steps.add("delete " + names(plan.delete()));
        }
        if (!plan.create().isEmpty()) {
            boolean indexed = JobPods.index(plan.create().getFirst()).isPresent();
            steps.add(
                    "create "
                            + (indexed
                                    ? plan.create().stream()
                                            .map(pod -> "" + JobPods.index(pod).orElseThrow())
                                            .collect(Collectors.joining(" "))
                                    : plan.create().size()));
        }
        if (!plan.track().isEmpty()) {
            steps.add("track " + names(plan.track()));
        }
        plan.lookAgain()
                .filter(delay -> !delay.isZero())
                .ifPresent(delay -> steps.add("again " + delay.toSeconds()));
        return steps.isEmpty() ? "nothing" : String.join(", ", steps);
    }

    private static String names(List<Pod> pods) {
        return pods.stream()
                .map(pod -> pod.getMetadata().getName())
                .collect(Collectors.joining(" "));
    }
}
