package io.trireme.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.kinds.job.IndexSet;
import io.trireme.controllers.workload.DeletionRanking;
import io.trireme.controllers.workload.LazyList;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What is to be done with a Job's pods now.
 *
 * @param verdict that the Job is to end; its status says so before its running pods are deleted, so
 *     that their deletion can't become the reason
 * @param delete running pods to delete. Without a verdict there are too many, or the Job is
 *     suspended, and they leave no trace in its counts
 * @param create new pods; never together with deletions
 * @param track running pods that lost the tracking finalizer when a deletion was cut short, and are
 *     needed after all
 * @param lookAgain when time alone changes the plan
 */
record JobPlan(
        Optional<Verdict> verdict,
        List<Pod> delete,
        List<Pod> create,
        List<Pod> track,
        Optional<Duration> lookAgain) {
    /** Pods created or deleted in one step; the rest follows when the cache shows these. */
    static final int BURST_MAX = 500;

    private static final JobPlan NOTHING =
            new JobPlan(Optional.empty(), List.of(), List.of(), List.of(), Optional.empty());

    JobPlan {
        delete = List.copyOf(delete);
        create = Collections.unmodifiableList(create); // A copy would build a lazy list.
        track = List.copyOf(track);
    }

    /**
     * @param backoff what the Job's failed pods ask for, unless each index has its own
     */
    static JobPlan of(JobState state, PodBackoff backoff, ReconcileTime time) {
        Optional<Verdict> verdict = Verdict.of(state, time);
        if (verdict.isPresent()) {
            boolean announced = Verdict.announced(state.status()).isPresent();
            List<Pod> delete = announced ? burst(state.active()) : List.of();
            return NOTHING.with(verdict)
                    .withDeletions(delete)
                    .withLookAgain(
                            delete.size() < state.active().size()
                                    ? Optional.of(Duration.ZERO)
                                    : Optional.empty());
        }
        if (state.active().isEmpty() && state.hasEnoughSuccesses()) {
            return NOTHING.with(Optional.of(Verdict.COMPLETED));
        }
        if (state.dying()) {
            return NOTHING;
        }
        JobPlan plan = pods(state, backoff, time);
        return plan.withLookAgain(earlier(plan.lookAgain, Verdict.untilDeadline(state, time)));
    }

    private JobPlan with(Optional<Verdict> reason) {
        return new JobPlan(reason, delete, create, track, lookAgain);
    }

    private JobPlan withDeletions(List<Pod> pods) {
        return new JobPlan(verdict, pods, create, track, lookAgain);
    }

    private JobPlan withLookAgain(Optional<Duration> delay) {
        return new JobPlan(verdict, delete, create, track, delay);
    }

    private static Optional<Duration> earlier(Optional<Duration> one, Optional<Duration> other) {
        return one.isPresent() && other.isPresent()
                ? Optional.of(Collections.min(List.of(one.get(), other.get())))
                : one.or(() -> other);
    }

    private static List<Pod> burst(List<Pod> pods) {
        return pods.subList(0, Math.min(pods.size(), BURST_MAX));
    }

    private static JobPlan pods(JobState state, PodBackoff backoff, ReconcileTime time) {
        int wanted = wanted(state);
        List<Pod> surplus = surplus(state, wanted);
        if (!surplus.isEmpty()) {
            return NOTHING.withDeletions(burst(surplus));
        }
        int waitedFor = state.replacesOnlyEnded() ? state.terminating().size() : 0;
        int missing = Math.min(wanted - waitedFor - state.active().size(), BURST_MAX);
        Creation creation = missing > 0 ? create(state, missing, backoff, time) : Creation.NOTHING;
        return new JobPlan(
                Optional.empty(),
                List.of(),
                creation.pods,
                state.active().stream().filter(pod -> !state.tracked(pod)).toList(),
                creation.delay);
    }

    /** How many pods should run. */
    private static int wanted(JobState state) {
        if (state.suspended()) {
            return 0;
        }
        if (state.completions().isEmpty()) {
            return state.succeeded() > 0 ? state.active().size() : state.parallelism();
        }
        int open = state.completions().getAsInt() - state.succeeded();
        return Math.clamp(open, 0, state.parallelism());
    }

    /** Pods without a valid index and all but one of each index are too many in any case. */
    private static List<Pod> surplus(JobState state, int wanted) {
        List<Pod> surplus = new ArrayList<>();
        List<Pod> rest = state.active();
        if (state.indexed()) {
            Map<Integer, List<Pod>> byIndex = new TreeMap<>();
            for (Pod pod : state.active()) {
                if (state.placed(pod)) {
                    byIndex.computeIfAbsent(
                                    JobPods.index(pod).orElseThrow(), _ -> new ArrayList<>())
                            .add(pod);
                } else {
                    surplus.add(pod);
                }
            }
            byIndex.values()
                    .forEach(same ->
                            surplus.addAll(DeletionRanking.chooseForJob(same, same.size() - 1)));
            Set<Pod> going = Collections.newSetFromMap(new IdentityHashMap<>());
            going.addAll(surplus);
            rest = state.active().stream().filter(pod -> !going.contains(pod)).toList();
        }
        surplus.addAll(DeletionRanking.chooseForJob(rest, rest.size() - wanted));
        return surplus;
    }

    /**
     * @param delay until more can be created
     */
    private record Creation(List<Pod> pods, Optional<Duration> delay) {
        private static final Creation NOTHING = new Creation(List.of(), Optional.empty());
    }

    private static Creation create(
            JobState state, int count, PodBackoff backoff, ReconcileTime time) {
        if (state.limitsPerIndex()) {
            return replace(state, count, time);
        }
        Duration wait = backoff.remaining(time.now());
        if (!wait.isZero()) {
            return new Creation(List.of(), Optional.of(wait));
        }
        List<Pod> pods =
                state.indexed()
                        ? LazyList.of(
                                openIndexes(state, count),
                                index -> JobPods.create(state.job(), index, Optional.empty()))
                        : Collections.nCopies(count, JobPods.create(state.job()));
        return new Creation(pods, Optional.empty());
    }

    /** The first indexes that have no pod and still need one. */
    private static List<Integer> openIndexes(JobState state, int count) {
        IndexSet taken =
                state.completedIndexes()
                        .union(state.failedIndexes())
                        .union(JobState.indexes(state.active()));
        if (state.replacesOnlyEnded()) {
            taken = taken.union(JobState.indexes(state.terminating()));
        }
        return taken.firstMissing(count, state.completions().orElse(0));
    }

    /** Pods for indexes with a back-off of their own: those that wait don't hold up the others. */
    private static Creation replace(JobState state, int count, ReconcileTime time) {
        Map<Integer, Pod> failed = state.toReplace();
        List<Integer> due = new ArrayList<>();
        Optional<Duration> next = Optional.empty();
        for (int index : openIndexes(state, count + failed.size())) {
            Optional<Pod> last = Optional.ofNullable(failed.get(index));
            Duration wait = last.map(pod -> PodBackoff.remaining(pod, time)).orElse(Duration.ZERO);
            if (!wait.isZero()) {
                next = earlier(next, Optional.of(wait));
            } else if (due.size() < count) {
                due.add(index);
            }
        }
        return new Creation(
                LazyList.of(
                        due,
                        index ->
                                JobPods.create(
                                        state.job(),
                                        index,
                                        Optional.ofNullable(failed.get(index)))),
                next);
    }
}
