package io.trireme.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.UncountedTerminatedPods;
import io.trireme.api.kinds.job.IndexSet;
import io.trireme.api.pod.LabelMatcher;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.workload.Counts;
import io.trireme.controllers.workload.JobStates;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** How a Job and its pods stand at one moment. It only looks; plans decide. */
final class JobState {
    private static final String CONTROLLER_NAME = "kubernetes.io/job-controller";

    private final Job job;
    private final JobSpec spec;
    private final JobStatus status;
    private final List<Pod> pods;
    private final Set<String> released;
    private final Set<String> noted = new HashSet<>();
    private final List<Pod> active;
    private final IndexSet completedIndexes;
    private final IndexSet failedIndexes;

    /**
     * @param pods that the Job owns
     * @param released uids of pods whose tracking finalizer is gone, whatever {@code pods} shows
     */
    JobState(Job job, List<Pod> pods, Set<String> released) {
        this.job = job;
        this.spec = job.getSpec();
        this.status = job.getStatus() == null ? new JobStatus() : job.getStatus();
        this.pods = List.copyOf(pods);
        this.released = Set.copyOf(released);
        this.active = this.pods.stream().filter(PodStates::active).toList();
        noted.addAll(notedSucceeded());
        noted.addAll(notedFailed());
        IndexSet failedBefore =
                limitsPerIndex() ? valid(status.getFailedIndexes()) : IndexSet.EMPTY;
        this.completedIndexes =
                indexed()
                        ? valid(status.getCompletedIndexes())
                                .union(
                                        newIndexes(
                                                JobState::succeeded,
                                                index -> !failedBefore.contains(index)))
                        : IndexSet.EMPTY;
        this.failedIndexes =
                limitsPerIndex()
                        ? failedBefore.union(
                                newIndexes(
                                        this::failsIndex,
                                        index -> !completedIndexes.contains(index)))
                        : IndexSet.EMPTY;
    }

    /** Whether a Job has not ended and is this controller's to run. */
    static boolean open(Job job) {
        return !JobStates.finished(job) && !managedByOther(job);
    }

    /** Whether another controller runs the Job (KEP-4368). */
    static boolean managedByOther(Job job) {
        String manager = job.getSpec().getManagedBy();
        return manager != null && !manager.equals(CONTROLLER_NAME);
    }

    /** Whether a pod that nothing controls is this Job's to adopt. */
    static boolean adopts(Job job, Pod pod) {
        return open(job)
                && LabelMatcher.of(job.getSpec().getSelector())
                        .matches(pod.getMetadata().getLabels());
    }

    Job job() {
        return job;
    }

    JobStatus status() {
        return status;
    }

    List<Pod> pods() {
        return pods;
    }

    int parallelism() {
        return spec.getParallelism() == null ? 1 : spec.getParallelism();
    }

    /** How many pods must succeed; empty when one success is enough (a work queue). */
    OptionalInt completions() {
        return spec.getCompletions() == null
                ? OptionalInt.empty()
                : OptionalInt.of(spec.getCompletions());
    }

    boolean indexed() {
        return "Indexed".equals(spec.getCompletionMode());
    }

    /** Whether each index has a back-off limit of its own (KEP-3850). */
    boolean limitsPerIndex() {
        return indexed() && spec.getBackoffLimitPerIndex() != null;
    }

    /** Whether the Job is complete once no pod runs. A work queue needs one success. */
    boolean hasEnoughSuccesses() {
        return succeeded() >= completions().orElse(1);
    }

    boolean suspended() {
        return Boolean.TRUE.equals(spec.getSuspend());
    }

    boolean dying() {
        return job.getMetadata().getDeletionTimestamp() != null;
    }

    /** Whether a terminating pod is replaced only when it has ended (KEP-3939). */
    boolean replacesOnlyEnded() {
        return spec.getPodFailurePolicy() != null
                || "Failed".equals(spec.getPodReplacementPolicy());
    }

    /** Whether the pod's end is still to be counted. */
    boolean tracked(Pod pod) {
        return JobPods.tracked(pod) && !released.contains(pod.getMetadata().getUid());
    }

    static boolean succeeded(Pod pod) {
        return PodStates.phase(pod).equals("Succeeded");
    }

    /** A pod that is being deleted may vanish before it fails, so mostly it counts as failed. */
    boolean failed(Pod pod) {
        return PodStates.phase(pod).equals("Failed")
                || (PodStates.terminating(pod) && !succeeded(pod) && !replacesOnlyEnded());
    }

    PodFailure failure(Pod pod) {
        return PodFailure.of(spec.getPodFailurePolicy(), pod);
    }

    /** Whether the pod has a place in the Job: always, but for invalid indexes. */
    boolean placed(Pod pod) {
        return !indexed() || JobPods.index(pod).orElse(Integer.MAX_VALUE) < completions().orElse(0);
    }

    List<Pod> active() {
        return active;
    }

    /** Pods that are being deleted and have not ended. */
    List<Pod> terminating() {
        return pods.stream()
                .filter(PodStates::terminating)
                .filter(pod -> !PodStates.finished(pod))
                .toList();
    }

    /** Uids of succeeded pods that the status names and does not count yet. */
    List<String> notedSucceeded() {
        UncountedTerminatedPods uncounted = status.getUncountedTerminatedPods();
        return uncounted == null || uncounted.getSucceeded() == null
                ? List.of()
                : uncounted.getSucceeded();
    }

    /** Like {@link #notedSucceeded}, for failed pods. */
    List<String> notedFailed() {
        UncountedTerminatedPods uncounted = status.getUncountedTerminatedPods();
        return uncounted == null || uncounted.getFailed() == null
                ? List.of()
                : uncounted.getFailed();
    }

    /** Pods of which the status knows nothing yet. */
    private Stream<Pod> unnoted() {
        return pods.stream()
                .filter(this::tracked)
                .filter(this::placed)
                .filter(pod -> !noted.contains(pod.getMetadata().getUid()));
    }

    /** All successes, counted or not. */
    int succeeded() {
        if (indexed()) {
            return (int) completedIndexes.count();
        }
        return Counts.saturated(
                unnoted().filter(JobState::succeeded).count()
                        + Counts.orZero(status.getSucceeded())
                        + notedSucceeded().size());
    }

    /** All failures that count, counted or not. */
    long failed() {
        return unnoted().filter(this::failed).filter(pod -> failure(pod).counts()).count()
                + Counts.orZero(status.getFailed())
                + notedFailed().size();
    }

    /** Indexes that have succeeded, whether the status knows it or not. */
    IndexSet completedIndexes() {
        return completedIndexes;
    }

    /** Indexes whose own back-off limit is reached; they are not tried again. */
    IndexSet failedIndexes() {
        return failedIndexes;
    }

    /** The indexes of these pods. */
    static IndexSet indexes(List<Pod> pods) {
        return IndexSet.of(
                pods.stream().flatMapToInt(pod -> JobPods.index(pod).stream()).boxed().toList());
    }

    /**
     * The last failed pod of each index that has to be tried again. It keeps its finalizer until
     * its replacement is there, since the replacement goes on with its failure counts.
     */
    Map<Integer, Pod> toReplace() {
        Map<Integer, Pod> last = new TreeMap<>();
        if (limitsPerIndex()) {
            IndexSet settled = completedIndexes.union(failedIndexes).union(indexes(active));
            pods.stream()
                    .filter(pod -> tracked(pod) && placed(pod) && failed(pod))
                    .filter(pod -> !settled.contains(JobPods.index(pod).orElseThrow()))
                    .forEach(pod ->
                            last.merge(JobPods.index(pod).orElseThrow(), pod, JobState::later));
        }
        return last;
    }

    private static Pod later(Pod one, Pod other) {
        return Comparator.comparingLong(JobPods::allFailures)
                                .thenComparing(PodBackoff::endedAt)
                                .compare(one, other)
                        > 0
                ? one
                : other;
    }

    private IndexSet valid(String indexes) {
        return IndexSet.read(indexes).below(completions().orElse(0));
    }

    private IndexSet newIndexes(Predicate<Pod> ended, Predicate<Integer> open) {
        return IndexSet.of(
                pods.stream()
                        .filter(this::tracked)
                        .filter(this::placed)
                        .filter(ended)
                        .map(pod -> JobPods.index(pod).orElseThrow())
                        .filter(open)
                        .toList());
    }

    private boolean failsIndex(Pod pod) {
        if (!failed(pod)) {
            return false;
        }
        PodFailure failure = failure(pod);
        return failure.action() == PodFailure.Action.FAIL_INDEX
                || (failure.counts() && JobPods.failures(pod) >= spec.getBackoffLimitPerIndex());
    }
}
