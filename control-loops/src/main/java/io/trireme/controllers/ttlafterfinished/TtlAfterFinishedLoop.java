package io.trireme.controllers.ttlafterfinished;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.Timelines;

import java.time.Duration;
import java.util.Optional;

/** Deletes Jobs some time after they have ended. */
public final class TtlAfterFinishedLoop {
    public static final String NAME = "ttl-after-finished-controller";

    private final Informer<Job> cache;
    private final Timelines<ObjectKey> timelines;
    private final ResourceClient<Job> jobs;

    private TtlAfterFinishedLoop(Informer<Job> cache, LeaderTerm term) {
        this.cache = cache;
        this.timelines = new Timelines<>(term);
        this.jobs = term.client().resource(Job.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(ClusterCaches caches, int workers, MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        caches.jobs()
                .addHandler(
                        Handlers.each(job -> {
                            if (job.getSpec().getTtlSecondsAfterFinished() != null) {
                                queue.add(ObjectKey.of(job));
                            }
                        }));
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> new TtlAfterFinishedLoop(caches.jobs(), term)::reconcile);
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        Optional<Duration> remaining = cache.find(key).flatMap(this::remaining);
        if (remaining.isEmpty()) {
            timelines.forget(key);
        }
        if (remaining.isEmpty() || remaining.get().isPositive()) {
            return remaining;
        }
        // The cache may be behind: someone may have asked just now to keep the Job for longer.
        Optional<Job> stored = jobs.find(key);
        Optional<Duration> left = stored.flatMap(this::remaining);
        if (left.isPresent() && !left.get().isPositive()) {
            boolean _ =
                    jobs.delete(
                            stored.get(),
                            DeleteOptions.onlyVersion(stored.get())
                                    .withPropagationPolicy("Foreground"));
            return Optional.empty();
        }
        return left;
    }

    private Optional<Duration> remaining(Job job) {
        return ExpiryPlan.remaining(job, timelines.begin(ObjectKey.of(job)));
    }
}
