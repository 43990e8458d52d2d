package io.trireme.scheduler.queue;

import io.trireme.api.pod.Amounts;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.SchedulerObserver;
import io.trireme.scheduler.framework.SchedulerPolicy;
import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.queue.QueuedPod.Place;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The pending pods of all profiles.
 *
 * <p>A popped pod is in flight until it is removed or handed back. A rejected pod waits for a
 * queueing hint, for five minutes at most, and then for the rest of its backoff. While no pod is
 * active, that rest is skipped; the backoff after an error never is.
 */
public final class SchedulingQueue {
    private static final long PARKED_MAX_NANOS = Duration.ofMinutes(5).toNanos();
    private static final String ATTEMPT_FAILURE = "ScheduleAttemptFailure";

    private final SchedulerPolicy policy;
    private final SchedulerObserver observer;
    private final LongSupplier nanoTime;
    private final Map<ObjectKey, QueuedPod> pods = new LinkedHashMap<>();
    private final NavigableSet<QueuedPod> active;
    private final NavigableSet<QueuedPod> backoffByEnd =
            new TreeSet<>(
                    Comparator.<QueuedPod>comparingLong(pod -> pod.backoffEndNanos)
                            .thenComparingLong(pod -> pod.sequence));

    /** The pods in backoff that may be popped early. */
    private final NavigableSet<QueuedPod> backoffByOrder;

    private final ParkedPods parked;
    private int gated;
    private long sequence;

    public SchedulingQueue(
            Plugin.QueueSort sort,
            SchedulerPolicy policy,
            SchedulerObserver observer,
            LongSupplier nanoTime) {
        this.policy = policy;
        this.observer = observer;
        this.nanoTime = nanoTime;
        Comparator<QueuedPod> order =
                (one, other) -> {
                    int sorted = sort.compare(one.pod, other.pod);
                    return sorted != 0 ? sorted : Long.compare(one.sequence, other.sequence);
                };
        active = new TreeSet<>(order);
        backoffByOrder = new TreeSet<>(order);
        parked = new ParkedPods(observer);
    }

    /**
     * Adds a pod or replaces its state. A change of its spec, labels or generated claims retries a
     * parked pod.
     */
    public void put(PodInfo pod, QueuePlugins profile) {
        QueuedPod entry = pods.get(pod.key());
        if (entry == null) {
            entry = new QueuedPod(pod, profile, nanoTime.getAsLong(), sequence++);
            pods.put(pod.key(), entry);
            enqueue(entry, "UnschedulablePodAdd");
        } else if (entry.place == Place.UNSCHEDULABLE || entry.place == Place.GATED) {
            boolean changed =
                    !entry.pod.spec().equals(pod.spec())
                            || !entry.pod.labels().equals(pod.labels())
                            || !PodResourceClaims.statuses(entry.pod.pod())
                                    .equals(PodResourceClaims.statuses(pod.pod()));
            entry.pod = pod;
            if (changed) {
                enqueue(entry, "UnschedulablePodUpdate");
            }
        } else {
            Place place = entry.place;
            detach(entry);
            entry.pod = pod;
            attach(entry, place);
        }
    }

    public Optional<PodInfo> find(ObjectKey key) {
        return Optional.ofNullable(pods.get(key)).map(QueuedPod::pod);
    }

    /** Returns the pod if it was in the queue. */
    public Optional<PodInfo> remove(ObjectKey key) {
        QueuedPod entry = pods.remove(key);
        if (entry != null) {
            detach(entry);
        }
        return Optional.ofNullable(entry).map(QueuedPod::pod);
    }

    /** Whether {@link #pop} has a pod. */
    public boolean hasNext() {
        flushExpired();
        return !active.isEmpty() || !backoffByOrder.isEmpty();
    }

    public Optional<QueuedPod> pop() {
        if (!hasNext()) {
            return Optional.empty();
        }
        QueuedPod entry = active.isEmpty() ? backoffByOrder.first() : active.first();
        detach(entry);
        entry.attempts++;
        return Optional.of(entry);
    }

    /** Hands back a pod that these plugins rejected. */
    public void park(QueuedPod entry, Set<String> rejectedBy) {
        if (beginBackoff(entry, false)) {
            entry.rejectedBy = rejectedBy;
            attach(entry, Place.UNSCHEDULABLE);
            observer.podQueued(SchedulerObserver.Queue.UNSCHEDULABLE, ATTEMPT_FAILURE);
        }
    }

    /** Hands back a pod whose attempt failed; it is retried after its backoff. */
    public void retry(QueuedPod entry) {
        if (beginBackoff(entry, true)) {
            enqueue(entry, ATTEMPT_FAILURE);
        }
    }

    /** Returns false if the pod was removed during its attempt. */
    private boolean beginBackoff(QueuedPod entry, boolean failed) {
        if (pods.get(entry.pod.key()) != entry) {
            return false;
        }
        detach(entry);
        Duration backoff = policy.podInitialBackoff();
        for (int i = 1; i < entry.attempts && backoff.compareTo(policy.podMaxBackoff()) < 0; i++) {
            backoff = backoff.multipliedBy(2);
        }
        long nanos =
                TimeUnit.NANOSECONDS.convert(
                        Collections.min(List.of(backoff, policy.podMaxBackoff())));
        entry.backoffEndNanos = Amounts.saturatedSum(nanoTime.getAsLong(), nanos);
        entry.failed = failed;
        entry.sequence = sequence++;
        return true;
    }

    public void onEvent(ClusterEvent<?> event) {
        for (QueuedPod entry : parked.helpedBy(event)) {
            enqueue(entry, event.label());
        }
    }

    /** Ends the wait and the backoff of a pod that is not in flight. */
    public void activate(ObjectKey key) {
        QueuedPod entry = pods.get(key);
        if (entry != null && entry.place != Place.IN_FLIGHT) {
            endBackoff(entry, "ForceActivate");
        }
    }

    /** Makes every pod active again, except those to keep, and returns them. For a term's end. */
    public List<PodInfo> reset(Predicate<ObjectKey> keep) {
        List<QueuedPod> entries =
                pods.values().stream().filter(entry -> !keep.test(entry.pod.key())).toList();
        entries.forEach(entry -> endBackoff(entry, "ForceActivate"));
        return entries.stream().map(QueuedPod::pod).toList();
    }

    /** The time until a pod's backoff or wait ends, at most five minutes. */
    public long nanosUntilNextExpiry() {
        long now = nanoTime.getAsLong();
        long wait =
                parked.oldest()
                        .map(entry -> entry.parkedNanos + PARKED_MAX_NANOS - now)
                        .orElse(PARKED_MAX_NANOS);
        if (!backoffByEnd.isEmpty()) {
            wait = Math.min(wait, Amounts.saturatedSum(backoffByEnd.first().backoffEndNanos, -now));
        }
        return Math.max(0, wait);
    }

    public int size(SchedulerObserver.Queue queue) {
        return switch (queue) {
            case ACTIVE -> active.size();
            case BACKOFF -> backoffByEnd.size();
            case UNSCHEDULABLE -> parked.size() - gated;
            case GATED -> gated;
        };
    }

    private void flushExpired() {
        long now = nanoTime.getAsLong();
        while (!backoffByEnd.isEmpty() && backoffByEnd.first().backoffEndNanos <= now) {
            enqueue(backoffByEnd.first(), "BackoffComplete");
        }
        for (var oldest = parked.oldest();
                oldest.isPresent() && now - oldest.get().parkedNanos >= PARKED_MAX_NANOS;
                oldest = parked.oldest()) {
            enqueue(oldest.get(), "UnschedulableTimeout");
        }
    }

    private void endBackoff(QueuedPod entry, String event) {
        detach(entry);
        entry.backoffEndNanos = nanoTime.getAsLong();
        enqueue(entry, event);
    }

    private void enqueue(QueuedPod entry, String event) {
        detach(entry);
        Status admission = entry.profile.preEnqueue(entry.pod);
        if (!admission.isSuccess()) {
            entry.rejectedBy = Set.of(admission.plugin());
            attach(entry, Place.GATED);
            observer.podQueued(SchedulerObserver.Queue.GATED, event);
        } else if (entry.backoffEndNanos > nanoTime.getAsLong()) {
            attach(entry, Place.BACKOFF);
            observer.podQueued(SchedulerObserver.Queue.BACKOFF, event);
        } else {
            attach(entry, Place.ACTIVE);
            observer.podQueued(SchedulerObserver.Queue.ACTIVE, event);
        }
    }

    private void attach(QueuedPod entry, Place place) {
        entry.place = place;
        switch (place) {
            case ACTIVE -> active.add(entry);
            case BACKOFF -> {
                backoffByEnd.add(entry);
                if (!entry.failed) {
                    backoffByOrder.add(entry);
                }
            }
            case UNSCHEDULABLE, GATED -> {
                entry.parkedNanos = nanoTime.getAsLong();
                parked.add(entry);
                gated += place == Place.GATED ? 1 : 0;
            }
            case IN_FLIGHT -> {}
        }
    }

    /** Takes a pod out of the sorted sets, which must precede any change of its sort keys. */
    private void detach(QueuedPod entry) {
        switch (entry.place) {
            case ACTIVE -> active.remove(entry);
            case BACKOFF -> {
                backoffByEnd.remove(entry);
                backoffByOrder.remove(entry);
            }
            case UNSCHEDULABLE, GATED -> {
                parked.remove(entry);
                gated -= entry.place == Place.GATED ? 1 : 0;
            }
            case IN_FLIGHT -> {}
        }
        entry.place = Place.IN_FLIGHT;
    }
}
