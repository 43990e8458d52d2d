package io.trireme.controllers.loop;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.MetricRegistry;

import io.trireme.client.ApiClientException;
import io.trireme.client.queue.ReconcileLoop;
import io.trireme.client.queue.Reconciler;
import io.trireme.client.queue.RetryPolicy;
import io.trireme.client.queue.WorkQueue;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A {@link ControlLoop} over a work queue: keys collect while on standby, workers empty the queue
 * during a term.
 */
public final class QueueLoop<K> implements ControlLoop {
    private static final Logger log = LoggerFactory.getLogger(QueueLoop.class);

    /** Enough to meet most branches once, and done within milliseconds. */
    private static final int REHEARSED_MAX = 10;

    private static final Duration GONE_CHECK = Duration.ofSeconds(1);
    private static final String EVERYTHING = "everything";

    private final String name;
    private final String component;
    private final WorkQueue<K> queue;
    private final int workers;
    private final Function<LeaderTerm, Reconciler<K>> reconcilers;

    /** What no event brings; it is on the queue from the beginning and never forgotten. */
    private final Optional<K> lasting;

    /**
     * @param component what events and field managers name
     * @param reconcilers makes the reconciler of a term
     */
    public QueueLoop(
            String name,
            String component,
            int workers,
            WorkQueue<K> queue,
            Function<LeaderTerm, Reconciler<K>> reconcilers) {
        this(name, component, workers, queue, reconcilers, Optional.empty());
    }

    private QueueLoop(
            String name,
            String component,
            int workers,
            WorkQueue<K> queue,
            Function<LeaderTerm, Reconciler<K>> reconcilers,
            Optional<K> lasting) {
        this.name = requireNonNull(name, "name");
        this.component = requireNonNull(component, "component");
        this.workers = workers;
        this.queue = requireNonNull(queue, "queue");
        this.reconcilers = requireNonNull(reconcilers, "reconcilers");
        this.lasting = requireNonNull(lasting, "lasting");
        lasting.ifPresent(queue::add);
    }

    /** A loop whose keys' objects may go at any time, and which is called the same in events. */
    public static <K> ControlLoop of(
            String name,
            int workers,
            WorkQueue<K> queue,
            Function<LeaderTerm, Reconciler<K>> reconcilers) {
        return of(name, name, workers, queue, reconcilers);
    }

    /**
     * A loop whose keys' objects may go at any time: it takes a missing one for what it mostly is,
     * the key's own, deleted while it was worked on, which the cache will show soon. One that is
     * still missed then is a failure as any other (an admission webhook may say so). In a namespace
     * that goes nothing can be made, and nothing is wrong; the end of the key's object will wake
     * it.
     */
    public static <K> ControlLoop of(
            String name,
            String component,
            int workers,
            WorkQueue<K> queue,
            Function<LeaderTerm, Reconciler<K>> reconcilers) {
        return new QueueLoop<>(
                name, component, workers, queue, term -> unlessGone(reconcilers.apply(term)));
    }

    /**
     * A loop that looks at everything at once, with one worker. Its reconciler says when to look
     * again.
     */
    public static ControlLoop overEverything(
            String name,
            MetricRegistry metrics,
            Function<LeaderTerm, Reconciler<String>> reconcilers) {
        return new QueueLoop<>(
                name, name, 1, queue(name, metrics), reconcilers, Optional.of(EVERYTHING));
    }

    /** A queue whose metrics carry the controller's name. */
    public static <K> WorkQueue<K> queue(String name, MetricRegistry metrics) {
        return queue(name, RetryPolicy.DEFAULT, metrics);
    }

    /** The same, of a controller whose failed keys come back in a way of its own. */
    public static <K> WorkQueue<K> queue(String name, RetryPolicy retries, MetricRegistry metrics) {
        return new WorkQueue<>(name, retries, metrics, System::nanoTime);
    }

    /** What {@link #of} promises. */
    static <K> Reconciler<K> unlessGone(Reconciler<K> reconciler) {
        Set<K> missed = ConcurrentHashMap.newKeySet();
        return key -> {
            try {
                Optional<Duration> again = reconciler.reconcile(key);
                missed.remove(key);
                return again;
            } catch (ApiClientException e) {
                if (e.isNotFound() && missed.add(key)) {
                    return Optional.of(GONE_CHECK);
                }
                if (e.isNamespaceTerminating()) {
                    return Optional.empty();
                }
                throw e;
            }
        };
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String component() {
        return component;
    }

    @Override
    public Running start(LeaderTerm term) {
        var tracked = new TrackedReconciler<>(reconciler(term), term.progress());
        var loop = new ReconcileLoop<>(name, queue, workers, tracked);
        loop.start();
        return loop::close;
    }

    Reconciler<K> reconciler(LeaderTerm term) {
        return reconcilers.apply(term);
    }

    @Override
    public void awaitWork() throws InterruptedException {
        queue.awaitKey();
    }

    @Override
    public void rehearse(LeaderTerm term) throws InterruptedException {
        Reconciler<K> reconciler = reconciler(term);
        for (K key : queue.next(REHEARSED_MAX)) {
            if (Thread.interrupted()) {
                throw new InterruptedException("a term begins");
            }
            try {
                Optional<Duration> _ = reconciler.reconcile(key);
            } catch (RuntimeException e) {
                // Most often it would have written something. A leader will find out about others.
                log.atDebug()
                        .addKeyValue("loop", name)
                        .addKeyValue("key", key)
                        .addKeyValue("reason", e.toString())
                        .log("warm-up stopped early");
            }
        }
    }

    @Override
    public void forget() {
        queue.clear();
        lasting.ifPresent(queue::add);
    }

    @Override
    public void close() {
        queue.close();
    }
}
