package io.trireme.scheduler;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.WorkProgress;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.scheduler.core.Assumption;
import io.trireme.scheduler.core.Environment;
import io.trireme.scheduler.core.Outcome;
import io.trireme.scheduler.core.SchedulerCore;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.DisplacedPod;
import io.trireme.scheduler.framework.Evaluation;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.SchedulerObserver;
import io.trireme.scheduler.framework.SchedulerPolicy;
import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.plugins.DefaultPlugins;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The scheduling thread, which owns the core, and the environment that the core runs in. */
final class SchedulingLoop implements Environment {
    private static final Logger log = LoggerFactory.getLogger(SchedulingLoop.class);
    private static final String CYCLE = "a scheduling cycle";
    private static final Duration SYNC_LOG_PERIOD = Duration.ofSeconds(1);
    private static final Duration REPLAY_POLL = Duration.ofMillis(5);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);
    private static final Duration EVALUATION_LIMIT = Duration.ofSeconds(30);

    private final RequiredInformers informers;
    private final SchedulerObserver observer;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final SchedulerCore core;
    private final Inbox inbox = new Inbox();
    private final BackgroundLoop thread = BackgroundLoop.restarting("scheduler", this::run);
    private volatile boolean synced;
    private volatile boolean closed;

    /** Owned by the scheduling thread; null on a standby. */
    private SchedulingTerm term;

    /**
     * @throws IllegalArgumentException naming an unknown plugin or a bad argument
     */
    SchedulingLoop(
            SchedulerPolicy policy,
            RequiredInformers informers,
            SchedulerObserver observer,
            InstantSource clock,
            RandomGenerator random) {
        this.informers = informers;
        this.observer = observer;
        this.clock = clock;
        this.random = random;
        this.core = new SchedulerCore(policy, DefaultPlugins.registry(), this);
    }

    void start() {
        core.watchedKinds().forEach(this::watch);
        thread.start();
    }

    private <T extends HasMetadata> void watch(Class<T> kind) {
        inbox.watch(kind, informers.informer(kind));
    }

    // Virtual threads are not preempted: without yielding, a long queue would starve the bindings.
    @SuppressWarnings("ThreadPriorityCheck")
    private void run() throws InterruptedException {
        // Without all pods in view, nodes would look emptier than they are.
        while (!informers.awaitSynced(SYNC_LOG_PERIOD)) {
            log.atDebug()
                    .addKeyValue("unsynced", informers.unsynced())
                    .log("waiting for the scheduler's caches to sync");
        }
        while (!inbox.hasReplayed()) {
            Thread.sleep(REPLAY_POLL);
        }
        synced = true;
        long waitNanos = 0;
        while (!closed) {
            Inbox.Batch batch = inbox.take(waitNanos);
            batch.changes().forEach(this::apply);
            batch.tasks().forEach(SchedulingLoop::runTask);
            if (core.hasNext() && term != null && term.mayDecide()) {
                scheduleNext();
                waitNanos = 0;
                Thread.yield();
            } else {
                waitNanos = core.nanosUntilNextExpiry();
            }
            observer.sizesChanged(core.sizes());
        }
    }

    private void apply(ClusterEvent<?> change) {
        try {
            core.apply(change);
        } catch (RuntimeException | Error e) {
            log.atError()
                    .addKeyValue("kind", change.kind().getSimpleName())
                    .addKeyValue("object", ObjectKey.of(change.object()))
                    .setCause(e)
                    .log("scheduler ignores an object that it cannot read");
        }
    }

    private static void runTask(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            log.atError().setCause(e).log("task of the scheduling thread failed");
        }
    }

    private void scheduleNext() throws InterruptedException {
        WorkProgress progress = term.progress();
        Outcome outcome;
        progress.started(CYCLE);
        try {
            outcome = core.scheduleNext().orElseThrow();
        } finally {
            progress.finished(CYCLE);
        }
        switch (outcome) {
            case Outcome.Failure failure -> report(failure);
            case Assumption assumption ->
                    term.bindings()
                            .start(
                                    assumption,
                                    status -> inbox.post(() -> finish(assumption, status)));
        }
    }

    /** The core ignores the assumptions of a term that has ended. */
    private void finish(Assumption assumption, Status status) {
        if (status.isSuccess()) {
            core.bound(assumption);
        } else {
            core.bindingFailed(assumption, status).ifPresent(this::report);
        }
    }

    private void report(Outcome.Failure failure) {
        if (failure.rejected()) {
            term.progress().finished(failure.pod().key());
        } else {
            term.progress().failed(failure.pod().key(), failure.message());
        }
        term.statuses().report(failure);
    }

    /** Makes the scheduling thread check again whether it may decide. */
    void wake() {
        inbox.post(() -> {});
    }

    void beginTerm(SchedulingTerm next) {
        inbox.post(() -> term = next);
        if (!synced) {
            log.atInfo()
                    .addKeyValue("unsynced", informers.unsynced())
                    .log("waiting for the scheduler's caches to sync");
        }
    }

    void endTerm() {
        inbox.post(() -> {
            core.endTerm();
            term = null;
        });
    }

    Evaluation evaluate(Pod pod) throws InterruptedException {
        return evaluate("pod", () -> core.evaluate(pod));
    }

    List<DisplacedPod> evaluateLoss(String nodeName, Function<Pod, Optional<String>> fenceObstacle)
            throws InterruptedException {
        return evaluate("node", () -> core.evaluateLoss(nodeName, fenceObstacle));
    }

    private <T> T evaluate(String subject, Callable<T> evaluation) throws InterruptedException {
        if (closed || !synced) {
            throw new IllegalStateException(
                    closed
                            ? "the scheduler is closed"
                            : "the scheduler's caches have not synced: " + informers.unsynced());
        }
        var task = new FutureTask<>(evaluation);
        inbox.post(task);
        try {
            return task.get(EVALUATION_LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IllegalArgumentException invalid) {
                throw invalid;
            }
            throw new IllegalStateException(
                    "the evaluation failed: " + e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "the scheduler did not evaluate the "
                            + subject
                            + " within "
                            + EVALUATION_LIMIT.toSeconds()
                            + " s",
                    e);
        } finally {
            task.cancel(false);
        }
    }

    void close() {
        closed = true;
        thread.stop();
        try {
            if (!thread.join(CLOSE_LIMIT)) {
                log.atWarn().log("scheduling thread has not stopped");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** A thread of an earlier term must never get the fence of a later one. */
    private SchedulingTerm callersTerm() {
        return SchedulingTerm.ofThisThread()
                .or(() -> Optional.ofNullable(term))
                .orElseThrow(() -> new IllegalStateException("the scheduler is not the leader"));
    }

    @Override
    public RequiredInformers informers() {
        return informers;
    }

    @Override
    public SchedulerObserver observer() {
        return observer;
    }

    @Override
    public InstantSource clock() {
        return clock;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public ApiClient client() {
        return callersTerm().client();
    }

    @Override
    public EventRecorder events(String profile) {
        return callersTerm().events(profile);
    }

    @Override
    public void runAsync(String description, Handle.ApiWork work) {
        if (callersTerm().start(description, work).isEmpty()) {
            throw new IllegalStateException("the scheduler's term has ended");
        }
    }

    @Override
    public void activate(ObjectKey pod) {
        inbox.post(() -> core.activate(pod));
    }

    @Override
    public void nominationCleared(PodInfo pod) {
        callersTerm().statuses().nominate(pod, "");
    }

    @Override
    public void leftQueue(ObjectKey pod) {
        if (term != null) {
            term.statuses().forget(pod);
        }
    }
}
