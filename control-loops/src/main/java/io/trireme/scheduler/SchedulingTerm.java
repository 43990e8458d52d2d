package io.trireme.scheduler;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.ApiEventRecorder;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.Informer;
import io.trireme.client.queue.WorkProgress;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.Profile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** One term as leader: its fenced client, its event recorders and the threads that write. */
final class SchedulingTerm implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SchedulingTerm.class);
    private static final Duration DRAIN_LIMIT = Duration.ofSeconds(1);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);
    private static final ScopedValue<SchedulingTerm> CURRENT = ScopedValue.newInstance();

    private final ApiClient client;
    private final Map<String, ApiEventRecorder> recorders = new HashMap<>();
    private final PodStatusWriter statuses;
    private final PodBindings bindings;
    private final TermBarrier barrier;
    private final Runnable wake;
    private final Informer<Pod> pods;
    private final WorkProgress progress = new WorkProgress(System::nanoTime);
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * @param client carries the term's fence
     * @param wake called when {@link #mayDecide} has changed
     */
    SchedulingTerm(
            SchedulerConfig config,
            ApiClient client,
            Informer<Pod> pods,
            InstantSource clock,
            MetricRegistry metrics,
            Runnable wake) {
        this.client = client;
        this.wake = wake;
        this.pods = pods;
        for (Profile profile : config.policy().profiles()) {
            recorders.put(
                    profile.schedulerName(),
                    ApiEventRecorder.forConcurrentWrites(
                            config.bindingsMax(), client, profile.schedulerName(), clock, metrics));
        }
        statuses = new PodStatusWriter(this, clock);
        bindings = new PodBindings(this, config.bindingsMax());
        barrier = new TermBarrier(this, pods);
    }

    /** The term that started the calling thread. */
    static Optional<SchedulingTerm> ofThisThread() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    ApiClient client() {
        return client;
    }

    EventRecorder events(String profile) {
        return recorders.get(profile);
    }

    PodStatusWriter statuses() {
        return statuses;
    }

    PodBindings bindings() {
        return bindings;
    }

    /** A pod's key stands for its decision and binding. Only a bound pod is progress. */
    WorkProgress progress() {
        return progress;
    }

    Optional<String> findStall() {
        progress.forget(key -> key instanceof ObjectKey pod && !isPending(pod));
        return progress.findStall();
    }

    private boolean isPending(ObjectKey key) {
        return pods.find(key)
                .filter(pod ->
                        PodStates.node(pod).isEmpty()
                                && pod.getMetadata().getDeletionTimestamp() == null)
                .isPresent();
    }

    void wake() {
        wake.run();
    }

    /** For the scheduling thread, when a pod is ready. */
    boolean mayDecide() {
        return !closed && barrier.isPassed() && bindings.hasCapacity();
    }

    /** Runs work on a new thread, unless the term has ended. */
    synchronized Optional<Thread> start(String name, Handle.ApiWork work) {
        if (closed) {
            return Optional.empty();
        }
        Thread thread =
                Thread.ofVirtual()
                        .name(name)
                        .unstarted(
                                () -> ScopedValue.where(CURRENT, this).run(() -> run(name, work)));
        threads.add(thread);
        thread.start();
        return Optional.of(thread);
    }

    private void run(String name, Handle.ApiWork work) {
        try {
            work.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            log.atError().addKeyValue("work", name).setCause(e).log("scheduler's API call failed");
        } finally {
            threads.remove(Thread.currentThread());
        }
    }

    /** Lets the bindings that are being written finish for a second, and interrupts all else. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        try {
            bindings.drain(DRAIN_LIMIT);
            threads.forEach(Thread::interrupt);
            long deadline = System.nanoTime() + CLOSE_LIMIT.toNanos();
            for (Thread thread : threads) {
                if (!thread.join(Duration.ofNanos(deadline - System.nanoTime()))) {
                    log.atWarn()
                            .addKeyValue("thread", thread.getName())
                            .log("thread of a previous leader term is still running");
                    break;
                }
            }
        } catch (InterruptedException _) {
            threads.forEach(Thread::interrupt);
            Thread.currentThread().interrupt();
        }
        recorders.values().forEach(ApiEventRecorder::close);
    }
}
