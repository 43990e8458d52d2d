package io.trireme.controllers.job;

import static io.trireme.controllers.workload.Counts.omitZero;
import static io.trireme.controllers.workload.Counts.orZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobConditionBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.UncountedTerminatedPods;
import io.trireme.api.kinds.job.IndexSet;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;
import io.trireme.controllers.workload.Counts;
import io.trireme.controllers.workload.JobStates;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A Job's status, in the two steps by which ended pods are counted: {@link #noted} names them, then
 * {@link #release} lose their finalizers, then {@link #counted} has them in its counters.
 */
final class StatusPlan {
    /** Uids in a status, so that it stays below some 20 KB; the rest follows in the next step. */
    static final int NOTED_MAX = 500;

    private static final String SUSPENDED = "Suspended";

    private final JobState state;
    private final Optional<Verdict> verdict;
    private final Set<String> tracked;
    private final JobStatus noted;
    private final List<Pod> release = new ArrayList<>();

    private StatusPlan(JobState state, Optional<Verdict> verdict) {
        this.state = state;
        this.verdict = verdict;
        this.noted = new JobStatusBuilder(state.status()).build();
        this.tracked = uids(state.pods().stream().filter(state::tracked).toList());
    }

    private static Set<String> uids(Collection<Pod> pods) {
        return pods.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
    }

    /**
     * @param created how many pods were made by the plan
     * @param deleted which pods were deleted by the plan
     */
    static StatusPlan of(
            JobState state, JobPlan plan, int created, List<Pod> deleted, Instant now) {
        var status = new StatusPlan(state, plan.verdict());
        status.countPods(created, deleted);
        status.noteEndedPods(deleted);
        status.start(now);
        plan.verdict()
                .ifPresent(one ->
                        status.condition(status.noted, one.announcement(), "True", one, now));
        return status;
    }

    /** To be written before pods are released. */
    JobStatus noted() {
        return noted;
    }

    /** Ended pods whose finalizers can go once {@link #noted} is written. */
    List<Pod> release() {
        return release;
    }

    /**
     * To be written after pods were released.
     *
     * @param released uids of pods that lost their finalizers
     */
    JobStatus counted(Set<String> released, Instant now) {
        JobStatus status = new JobStatusBuilder(noted).build();
        count(status, uid -> tracked.contains(uid) && !released.contains(uid));
        boolean settled =
                released.containsAll(tracked)
                        && orZero(status.getActive()) == 0
                        && orZero(status.getTerminating()) == 0;
        if (verdict.isPresent() && settled) {
            condition(status, verdict.get().end(), "True", verdict.get(), now);
            if (status.getStartTime() == null) {
                status.setStartTime(Timestamps.format(now)); // It ended before it could start.
            }
            if (verdict.get().success()) {
                status.setCompletionTime(Timestamps.format(now));
            }
        }
        return status;
    }

    private void countPods(int created, List<Pod> deleted) {
        int deletedReady = (int) deleted.stream().filter(PodStates::ready).count();
        int ready = (int) state.active().stream().filter(PodStates::ready).count();
        noted.setActive(omitZero(state.active().size() + created - deleted.size()));
        noted.setReady(ready - deletedReady);
        noted.setTerminating(state.terminating().size() + deleted.size());
    }

    private void noteEndedPods(List<Pod> deleted) {
        count(noted, tracked::contains);
        UncountedTerminatedPods uncounted = noted.getUncountedTerminatedPods();
        Set<String> succeeded = new LinkedHashSet<>(uncounted.getSucceeded());
        Set<String> failed = new LinkedHashSet<>(uncounted.getFailed());
        Set<Integer> indexes = new HashSet<>();
        for (Pod pod : ended(uids(deleted))) {
            release.add(pod);
            String uid = pod.getMetadata().getUid();
            if (!state.placed(pod) || failed.contains(uid)) {
                continue;
            }
            if (!JobState.succeeded(pod)) {
                if (fails(pod)) {
                    failed.add(uid);
                }
            } else if (state.indexed()) {
                indexes.add(JobPods.index(pod).orElseThrow());
            } else {
                succeeded.add(uid);
            }
            if (indexes.size() + succeeded.size() + failed.size() >= NOTED_MAX) {
                break;
            }
        }
        noted.setUncountedTerminatedPods(
                new UncountedTerminatedPods(new ArrayList<>(failed), new ArrayList<>(succeeded)));
        noteIndexes(indexes);
    }

    /** Pods that the Job needs no more. A failed one may be kept until its index has a new pod. */
    private List<Pod> ended(Set<String> deleted) {
        Set<String> kept = uids(state.toReplace().values());
        return state.pods().stream()
                .filter(state::tracked)
                .filter(pod -> {
                    String uid = pod.getMetadata().getUid();
                    return state.dying()
                            || JobState.succeeded(pod)
                            || (state.failed(pod) && !kept.contains(uid))
                            || (verdict.isPresent()
                                    && (!PodStates.active(pod) || deleted.contains(uid)));
                })
                .toList();
    }

    /**
     * Whether a pod that is released without having succeeded counts as failed. What a Job deletes
     * because it has succeeded does not, what it deletes because it has failed does.
     */
    private boolean fails(Pod pod) {
        boolean succeeding = Verdict.announced(state.status()).filter(Verdict::success).isPresent();
        boolean ended =
                succeeding
                        ? PodStates.phase(pod).equals("Failed")
                        : state.failed(pod) || verdict.filter(one -> !one.success()).isPresent();
        return ended && state.failure(pod).counts();
    }

    private void noteIndexes(Set<Integer> succeeded) {
        if (!state.indexed()) {
            return;
        }
        succeeded.removeIf(index -> !state.completedIndexes().contains(index));
        IndexSet completed =
                IndexSet.read(noted.getCompletedIndexes())
                        .below(state.completions().orElse(0))
                        .union(IndexSet.of(succeeded));
        noted.setCompletedIndexes(completed.count() == 0 ? null : completed.text());
        noted.setSucceeded(omitZero((int) completed.count()));
        if (state.limitsPerIndex()) {
            noted.setFailedIndexes(state.failedIndexes().text());
        }
    }

    /** Moves the uids of pods that lost their finalizers into the counters. */
    private void count(JobStatus status, Predicate<String> stillTracked) {
        UncountedTerminatedPods uncounted = status.getUncountedTerminatedPods();
        List<String> succeeded = new ArrayList<>();
        List<String> failed = new ArrayList<>();
        if (uncounted != null) {
            uncounted.getSucceeded().stream().filter(stillTracked).forEach(succeeded::add);
            uncounted.getFailed().stream().filter(stillTracked).forEach(failed::add);
            long newSucceeded = (long) uncounted.getSucceeded().size() - succeeded.size();
            long newFailed = (long) uncounted.getFailed().size() - failed.size();
            status.setSucceeded(
                    omitZero(Counts.saturated(orZero(status.getSucceeded()) + newSucceeded)));
            status.setFailed(omitZero(Counts.saturated(orZero(status.getFailed()) + newFailed)));
        }
        status.setUncountedTerminatedPods(new UncountedTerminatedPods(failed, succeeded));
    }

    /** A Job's time begins when it is not suspended, and each time it is resumed. */
    private void start(Instant now) {
        if (verdict.isPresent() || state.dying()) {
            return;
        }
        boolean suspended = JobStates.condition(noted, SUSPENDED).isPresent();
        if (state.suspended() && !suspended && !state.hasEnoughSuccesses()) {
            condition(noted, SUSPENDED, "True", "JobSuspended", "Job suspended", now);
            noted.setStartTime(null);
        } else if (!state.suspended() && suspended) {
            condition(noted, SUSPENDED, "False", "JobResumed", "Job resumed", now);
            noted.setStartTime(Timestamps.format(now));
        } else if (!state.suspended() && noted.getStartTime() == null) {
            noted.setStartTime(Timestamps.format(now));
        }
    }

    private void condition(JobStatus status, String type, String value, Verdict why, Instant now) {
        if (JobStates.condition(status, type).isEmpty()) {
            condition(status, type, value, why.reason(), why.message(), now);
        }
    }

    private static void condition(
            JobStatus status,
            String type,
            String value,
            String reason,
            String message,
            Instant now) {
        String time = Timestamps.format(now);
        JobCondition condition =
                new JobConditionBuilder()
                        .withType(type)
                        .withStatus(value)
                        .withReason(reason)
                        .withMessage(message)
                        .withLastProbeTime(time)
                        .withLastTransitionTime(time)
                        .build();
        List<JobCondition> conditions = new ArrayList<>(JobStates.conditions(status));
        conditions.replaceAll(one -> one.getType().equals(type) ? condition : one);
        if (!conditions.contains(condition)) {
            conditions.add(condition);
        }
        status.setConditions(conditions);
    }
}
