package io.trireme.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.common.loop.Backoff;
import io.trireme.scheduler.core.Assumption;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The binding cycles of one term, each on a thread of its own. A pod stays assumed on its node
 * until it is known that no binding was written.
 */
final class PodBindings {
    private static final Logger log = LoggerFactory.getLogger(PodBindings.class);

    /** Decisions pause while this many bindings wait for the API server. */
    private static final int BACKLOG_MAX = 1024;

    private final SchedulingTerm term;
    private final int concurrency;
    private final Semaphore calls;
    private final AtomicInteger backlog = new AtomicInteger();

    PodBindings(SchedulingTerm term, int concurrency) {
        this.term = term;
        this.concurrency = concurrency;
        this.calls = new Semaphore(concurrency, true);
    }

    boolean hasCapacity() {
        return backlog.get() < BACKLOG_MAX;
    }

    /**
     * @param done receives a success if the pod is bound
     */
    void start(Assumption assumption, Consumer<Status> done) {
        if (assumption.waits()) {
            // The nomination keeps the pod's room for the next leader and from an autoscaler.
            term.statuses().nominate(assumption.pod(), assumption.nodeName());
        }
        term.start("bind-" + assumption.pod().key(), () -> run(assumption, done))
                .ifPresent(thread -> assumption.onGone(thread::interrupt));
    }

    private void run(Assumption assumption, Consumer<Status> done) throws InterruptedException {
        Status status = Status.error("the binding was interrupted");
        try {
            Status prepared = assumption.prepare();
            status = prepared.isSuccess() ? bind(assumption) : prepared;
            if (status.isSuccess()) {
                term.progress().progressed();
                announce(assumption);
            } else {
                log.atWarn()
                        .addKeyValue("pod", assumption.pod().key())
                        .addKeyValue("node", assumption.nodeName())
                        .addKeyValue("reason", status.message())
                        .log("pod was not bound");
            }
        } catch (RuntimeException e) {
            log.atError()
                    .addKeyValue("pod", assumption.pod().key())
                    .setCause(e)
                    .log("binding cycle failed");
            status = status.isSuccess() ? status : Status.error(e.toString());
        } finally {
            done.accept(status);
        }
    }

    private void announce(Assumption assumption) throws InterruptedException {
        PodInfo pod = assumption.pod();
        log.atDebug()
                .addKeyValue("pod", pod.key())
                .addKeyValue("node", assumption.nodeName())
                .log("pod bound");
        term.events(pod.schedulerName())
                .normal(
                        pod.pod(),
                        "Scheduled",
                        "Successfully assigned " + pod.key() + " to " + assumption.nodeName());
        assumption.postBind();
    }

    /** Repeats the call, for the same node, until its outcome is known. */
    private Status bind(Assumption assumption) throws InterruptedException {
        term.statuses().settle(assumption.pod().key());
        var backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(10));
        boolean inDoubt = false;
        while (assumption.observed() == Assumption.Observed.PENDING) {
            try {
                return call(assumption);
            } catch (RuntimeException e) {
                boolean unknown = mayBeBound(e);
                // An extender's failure says nothing about what it wrote.
                inDoubt |=
                        unknown
                                || !(e instanceof ApiClientException
                                        || e instanceof ApiUnreachableException);
                if (!unknown && (!inDoubt || isKnownUnbound(assumption.pod()))) {
                    return Status.error("binding rejected: " + e.getMessage());
                }
                log.atWarn()
                        .addKeyValue("pod", assumption.pod().key())
                        .addKeyValue("node", assumption.nodeName())
                        .addKeyValue("reason", e.getMessage())
                        .log("outcome of a binding is unknown, retrying");
                term.progress().failed(assumption.pod().key(), "binding failed: " + e.getMessage());
            }
            Thread.sleep(backoff.next());
        }
        return assumption.observed() == Assumption.Observed.BOUND
                ? Status.SUCCESS
                : Status.error("the pod is gone");
    }

    /** A conflict may mean that an earlier call has bound the pod. */
    private static boolean mayBeBound(RuntimeException failure) {
        return switch (failure) {
            case ApiClientException e -> e.outcomeUnknown() || e.isConflict();
            case ApiUnreachableException e -> e.outcomeUnknown();
            default -> false;
        };
    }

    private boolean isKnownUnbound(PodInfo pod) throws InterruptedException {
        try {
            return term.client()
                    .resource(Pod.class)
                    .find(pod.key())
                    .map(PodStates::node)
                    .orElse("")
                    .isEmpty();
        } catch (ApiClientException | ApiUnreachableException _) {
            return false;
        }
    }

    private Status call(Assumption assumption) throws InterruptedException {
        backlog.incrementAndGet();
        try {
            calls.acquire();
            String call = "the binding of " + assumption.pod().key();
            term.progress().started(call);
            try {
                return assumption.bind();
            } finally {
                term.progress().finished(call);
                calls.release();
            }
        } finally {
            if (backlog.getAndDecrement() == BACKLOG_MAX) {
                term.wake();
            }
        }
    }

    /** Waits for the calls that are under way or queued; no more start afterwards. */
    void drain(Duration limit) throws InterruptedException {
        if (!calls.tryAcquire(concurrency, limit.toNanos(), TimeUnit.NANOSECONDS)) {
            log.atInfo()
                    .addKeyValue("bindings", backlog.get())
                    .log("lost leadership with bindings in flight");
        }
    }
}
