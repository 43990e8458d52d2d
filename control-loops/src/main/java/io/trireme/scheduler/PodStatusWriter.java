package io.trireme.scheduler;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.common.loop.Backoff;
import io.trireme.scheduler.core.Outcome;
import io.trireme.scheduler.framework.PodInfo;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;

/**
 * Reports why pods have no node, in their PodScheduled condition and nominated node, and by Events.
 * The writes of one pod are ordered and merged, and those of different pods are concurrent.
 *
 * <p>{@code kubectl describe} has to show an Event for as long as a pod waits. It is recorded when
 * the reason changes, by each new leader, and every half hour, because Events expire after one.
 */
final class PodStatusWriter {
    private static final Logger log = LoggerFactory.getLogger(PodStatusWriter.class);
    private static final String CONDITION = "PodScheduled";
    private static final Duration EVENT_PERIOD = Duration.ofMinutes(30);
    private static final int CONCURRENCY = 16;

    /** An empty reason stands for no failed condition. */
    private record State(String reason, String message, long generation, String nominatedNode) {
        static State of(PodInfo pod) {
            return PodStates.condition(pod.pod(), CONDITION)
                    .filter(one -> "False".equals(one.getStatus()))
                    .map(one ->
                            new State(
                                    requireNonNullElse(one.getReason(), ""),
                                    requireNonNullElse(one.getMessage(), ""),
                                    requireNonNullElse(one.getObservedGeneration(), 0L),
                                    pod.nominatedNodeName()))
                    .orElseGet(() -> new State("", "", 0, pod.nominatedNodeName()));
        }

        State nominating(String node) {
            return new State(reason, message, generation, node);
        }
    }

    /** One pod's status. The writer's monitor guards the fields. */
    private static final class Entry {
        private final ObjectKey key;
        private final String uid;
        private State written;
        private State wanted;
        private boolean dirty;
        private boolean inFlight;
        private boolean hasThread;
        private OptionalLong eventNanos = OptionalLong.empty();

        Entry(PodInfo pod) {
            key = pod.key();
            uid = pod.uid();
            written = State.of(pod);
            wanted = written;
        }
    }

    private final SchedulingTerm term;
    private final InstantSource clock;
    private final Semaphore calls = new Semaphore(CONCURRENCY, true);
    private final Map<ObjectKey, Entry> entries = new HashMap<>();

    PodStatusWriter(SchedulingTerm term, InstantSource clock) {
        this.term = term;
        this.clock = clock;
    }

    synchronized void report(Outcome.Failure failure) {
        PodInfo pod = failure.pod();
        Entry entry = entries.computeIfAbsent(pod.key(), _ -> new Entry(pod));
        // Preemption and other components write the nomination too.
        if (!pod.nominatedNodeName().equals(failure.nominatedNode())) {
            entry.written = entry.written.nominating(pod.nominatedNodeName());
        }
        long now = System.nanoTime();
        if (entry.eventNanos.isEmpty()
                || now - entry.eventNanos.getAsLong() >= EVENT_PERIOD.toNanos()
                || !failure.message().equals(entry.wanted.message)) {
            entry.eventNanos = OptionalLong.of(now);
            term.events(pod.schedulerName())
                    .warning(pod.pod(), "FailedScheduling", failure.message());
        }
        want(
                entry,
                new State(
                        failure.rejected() ? "Unschedulable" : "SchedulerError",
                        failure.message(),
                        requireNonNullElse(pod.pod().getMetadata().getGeneration(), 0L),
                        failure.nominatedNode()));
    }

    /** The empty node name removes the nomination. */
    synchronized void nominate(PodInfo pod, String node) {
        Entry entry = entries.computeIfAbsent(pod.key(), _ -> new Entry(pod));
        want(entry, entry.wanted.nominating(node));
    }

    synchronized void forget(ObjectKey pod) {
        Entry entry = entries.remove(pod);
        if (entry != null) {
            entry.dirty = false;
        }
    }

    /** Drops a pod's pending write and waits for one under way, which must not follow a binding. */
    synchronized void settle(ObjectKey pod) throws InterruptedException {
        Entry entry = entries.get(pod);
        if (entry != null) {
            entry.dirty = false;
            while (entry.inFlight) {
                wait();
            }
        }
    }

    private void want(Entry entry, State state) {
        entry.wanted = state;
        entry.dirty = entry.inFlight || !state.equals(entry.written);
        if (entry.dirty && !entry.hasThread) {
            entry.hasThread = true;
            term.start("status-" + entry.key, () -> writeUntilCurrent(entry));
        }
    }

    private void writeUntilCurrent(Entry entry) throws InterruptedException {
        var backoff = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(30));
        while (keepsThread(entry)) {
            calls.acquire();
            boolean retry;
            try {
                retry = !writeOnce(entry);
            } finally {
                calls.release();
            }
            if (retry) {
                Thread.sleep(backoff.next());
            }
        }
    }

    private synchronized boolean keepsThread(Entry entry) {
        entry.hasThread = entry.dirty;
        return entry.dirty;
    }

    /** Returns false after a failure that may pass. */
    private boolean writeOnce(Entry entry) throws InterruptedException {
        State before;
        State state;
        synchronized (this) {
            if (!entry.dirty) {
                return true;
            }
            before = entry.written;
            state = entry.wanted;
            entry.inFlight = true;
        }
        State stored = before;
        boolean retry = false;
        try {
            term.client()
                    .resource(Pod.class)
                    .patchStatus(
                            entry.key, PatchType.STRATEGIC_MERGE, patch(entry.uid, before, state));
            stored = state;
        } catch (ApiClientException | ApiUnreachableException e) {
            retry =
                    !(e instanceof ApiClientException rejected)
                            || rejected.code() >= 500
                            || rejected.isTooManyRequests();
            if (!(e instanceof ApiClientException rejected && rejected.isNotFound())) {
                log.atWarn()
                        .addKeyValue("pod", entry.key)
                        .addKeyValue("reason", e.getMessage())
                        .log("pod's status could not be written");
            }
        } finally {
            synchronized (this) {
                entry.written = stored;
                entry.dirty &= retry || !entry.wanted.equals(state);
                entry.inFlight = false;
                notifyAll();
            }
        }
        return !retry;
    }

    /** The uid keeps the patch off another pod of the same name. */
    private ObjectNode patch(String uid, State before, State state) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata").put("uid", uid);
        ObjectNode status = patch.putObject("status");
        status.put("nominatedNodeName", state.nominatedNode.isEmpty() ? null : state.nominatedNode);
        if (!state.reason.isEmpty()) {
            ObjectNode condition =
                    status.putArray("conditions")
                            .addObject()
                            .put("type", CONDITION)
                            .put("status", "False")
                            .put("reason", state.reason)
                            .put("message", state.message);
            if (state.generation > 0) {
                condition.put("observedGeneration", state.generation);
            }
            if (before.reason.isEmpty()) {
                condition.put("lastTransitionTime", Timestamps.format(clock.instant()));
            }
        }
        return patch;
    }
}
