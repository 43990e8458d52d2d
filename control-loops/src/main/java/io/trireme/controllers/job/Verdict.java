package io.trireme.controllers.job;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.SuccessPolicyRule;
import io.trireme.api.kinds.job.IndexSet;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;
import io.trireme.controllers.workload.JobStates;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * That a Job is to end, and why. The status announces it before running pods are deleted and the
 * last ended ones lose their finalizers.
 *
 * @param success whether the Job will be Complete or Failed
 */
record Verdict(boolean success, String reason, String message) {
    static final String SUCCESS = "SuccessCriteriaMet";
    static final String FAILURE = "FailureTarget";

    static final Verdict COMPLETED =
            new Verdict(true, "CompletionsReached", "Reached expected number of succeeded pods");

    /** The condition that announces the end. */
    String announcement() {
        return success ? SUCCESS : FAILURE;
    }

    /** The condition that the Job ends with. */
    String end() {
        return success ? JobStates.COMPLETE : JobStates.FAILED;
    }

    /**
     * Why the Job has to end whatever its pods do; the first reason counts. {@link #COMPLETED} is
     * not among them, since it waits for them.
     */
    static Optional<Verdict> of(JobState state, ReconcileTime time) {
        return announced(state.status())
                .or(() -> failedByPod(state))
                .or(() -> tooManyFailures(state))
                .or(() -> tooLate(state, time))
                .or(() -> failedIndexes(state))
                .or(() -> successPolicy(state));
    }

    /** What the status says already; that is final. */
    static Optional<Verdict> announced(JobStatus status) {
        return JobStates.condition(status, SUCCESS)
                .or(() -> JobStates.condition(status, FAILURE))
                .map(one ->
                        new Verdict(
                                one.getType().equals(SUCCESS), one.getReason(), one.getMessage()));
    }

    private static Verdict failure(String reason, String message) {
        return new Verdict(false, reason, message);
    }

    private static Optional<Verdict> failedByPod(JobState state) {
        return state.pods().stream()
                .filter(state::failed)
                .map(state::failure)
                .filter(failure -> failure.action() == PodFailure.Action.FAIL_JOB)
                .findFirst()
                .map(failure -> failure("PodFailurePolicy", failure.message()));
    }

    private static Optional<Verdict> tooManyFailures(JobState state) {
        JobSpec spec = state.job().getSpec();
        int limit = spec.getBackoffLimit() == null ? 6 : spec.getBackoffLimit();
        boolean restarted =
                "OnFailure".equals(spec.getTemplate().getSpec().getRestartPolicy())
                        && restarts(state) >= Math.max(limit, 1);
        return state.failed() > limit || restarted
                ? Optional.of(
                        failure(
                                "BackoffLimitExceeded",
                                "Job has reached the specified backoff limit"))
                : Optional.empty();
    }

    /** Restarts of all containers whose pods still run. */
    private static long restarts(JobState state) {
        return state.pods().stream()
                .filter(pod -> List.of("Running", "Pending").contains(PodStates.phase(pod)))
                .flatMap(Verdict::containers)
                .mapToLong(ContainerStatus::getRestartCount)
                .sum();
    }

    private static Stream<ContainerStatus> containers(Pod pod) {
        return Stream.of(
                        pod.getStatus().getInitContainerStatuses(),
                        pod.getStatus().getContainerStatuses())
                .filter(list -> list != null)
                .flatMap(List::stream)
                .filter(status -> status.getRestartCount() != null);
    }

    private static Optional<Verdict> tooLate(JobState state, ReconcileTime time) {
        return untilDeadline(state, time)
                .filter(left -> !left.isPositive())
                .map(_ ->
                        failure(
                                "DeadlineExceeded",
                                "Job was active longer than specified deadline"));
    }

    /** How long the Job may still be active; empty without a deadline. A suspended one rests. */
    static Optional<Duration> untilDeadline(JobState state, ReconcileTime time) {
        Long seconds = state.job().getSpec().getActiveDeadlineSeconds();
        if (seconds == null || state.suspended()) {
            return Optional.empty();
        }
        Instant start = Timestamps.parse(state.status().getStartTime()).orElse(time.wall());
        return Optional.of(time.remaining(start, Timestamps.seconds(seconds)));
    }

    private static Optional<Verdict> failedIndexes(JobState state) {
        long failed = state.failedIndexes().count();
        if (failed == 0) {
            return Optional.empty();
        }
        Integer limit = state.job().getSpec().getMaxFailedIndexes();
        if (limit != null && failed > limit) {
            return Optional.of(
                    failure(
                            "MaxFailedIndexesExceeded",
                            "Job has exceeded the specified maximal number of failed indexes"));
        }
        return failed + state.completedIndexes().count() >= state.completions().orElse(0)
                ? Optional.of(failure("FailedIndexes", "Job has failed indexes"))
                : Optional.empty();
    }

    /** The Job's {@code successPolicy} (KEP-3998): any rule that is met is enough. */
    private static Optional<Verdict> successPolicy(JobState state) {
        var policy = state.job().getSpec().getSuccessPolicy();
        if (policy == null || policy.getRules() == null || !state.indexed()) {
            return Optional.empty();
        }
        List<SuccessPolicyRule> rules = policy.getRules();
        for (int i = 0; i < rules.size(); i++) {
            if (met(rules.get(i), state)) {
                return Optional.of(
                        new Verdict(true, "SuccessPolicy", "Matched rules at index " + i));
            }
        }
        return Optional.empty();
    }

    private static boolean met(SuccessPolicyRule rule, JobState state) {
        IndexSet succeeded = state.completedIndexes();
        Integer count = rule.getSucceededCount();
        if (rule.getSucceededIndexes() == null) {
            return succeeded.count() > 0 && count != null && succeeded.count() >= count;
        }
        IndexSet wanted =
                IndexSet.read(rule.getSucceededIndexes()).below(state.completions().orElse(0));
        long shared = succeeded.countShared(wanted);
        return shared > 0 && (shared == wanted.count() || (count != null && shared >= count));
    }
}
