package io.trireme.controllers.cronjob;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.AdmissionBrake;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Failures;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnerWaker;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.workload.Owners;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Starts the Jobs of CronJobs when they are due. */
public final class CronJobLoop {
    public static final String NAME = "cronjob-controller";

    /** The key that checks the wall clock: a step invalidates every delay in the queue. */
    private static final ObjectKey CLOCK = new ObjectKey("", "");

    private static final Duration CLOCK_CHECK = Duration.ofSeconds(1);

    private final WorkQueue<ObjectKey> queue;
    private final Informer<CronJob> cronJobCache;
    private final Informer<Job> jobCache;
    private final OwnerWrites<CronJob, Job> writes;
    private final LeaderTerm term;
    private final AdmissionBrake brake;
    private final ResourceClient<CronJob> cronJobs;
    private final ResourceClient<Job> jobs;
    private final Map<ObjectKey, Schedule> schedules = new ConcurrentHashMap<>();

    /** How far the wall clock was ahead of the steady one when all CronJobs were last queued. */
    private volatile Duration clockOffset = Duration.ZERO;

    /**
     * What a CronJob asks for.
     *
     * @param since when this leader saw it change to that; the earliest time if it never did
     */
    private record Schedule(String uid, String schedule, String timeZone, Instant since) {
        static Schedule of(CronJob cronJob) {
            return new Schedule(
                    cronJob.getMetadata().getUid(),
                    cronJob.getSpec().getSchedule(),
                    String.valueOf(cronJob.getSpec().getTimeZone()),
                    Instant.MIN);
        }

        Schedule changedTo(Schedule asked, Instant now) {
            if (!uid.equals(asked.uid)) {
                return asked;
            }
            boolean same = schedule.equals(asked.schedule) && timeZone.equals(asked.timeZone);
            return same && !since.isAfter(now)
                    ? this
                    : new Schedule(uid, asked.schedule, asked.timeZone, now);
        }
    }

    private CronJobLoop(
            WorkQueue<ObjectKey> queue,
            Informer<CronJob> cronJobCache,
            Informer<Job> jobCache,
            OwnerWrites<CronJob, Job> writes,
            LeaderTerm term) {
        this.queue = queue;
        this.cronJobCache = cronJobCache;
        this.jobCache = jobCache;
        this.writes = writes;
        this.term = term;
        this.brake = new AdmissionBrake(term);
        this.cronJobs = term.client().resource(CronJob.class);
        this.jobs = term.client().resource(Job.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            ClusterCaches caches,
            RequiredInformers informers,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        Informer<CronJob> cronJobs = informers.informer(CronJob.class);
        var writes = new OwnerWrites<>(caches.jobs(), cronJobs);
        cronJobs.addHandler(Handlers.each(cronJob -> queue.add(ObjectKey.of(cronJob))));
        caches.jobs()
                .addHandler(
                        new OwnerWaker<>(
                                queue, "CronJob", cronJobs, (_, _) -> false, caches.namespaces()));
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> {
                    queue.add(CLOCK);
                    return new CronJobLoop(queue, cronJobs, caches.jobs(), writes, term)::reconcile;
                });
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        if (key.equals(CLOCK)) {
            wakeAllAfterClockStep();
            return Optional.of(CLOCK_CHECK);
        }
        if (cronJobCache.find(key).isEmpty()) {
            writes.forget(key);
            schedules.remove(key);
            return Optional.empty();
        }
        Optional<CronJob> settled = writes.findSettled(key);
        if (settled.isEmpty()) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        CronJob cronJob = settled.get();
        List<Job> owned =
                jobCache.byIndex(ClusterCaches.CONTROLLER, cronJob.getMetadata().getUid());
        Instant now = term.clock().instant();
        var plan =
                CronJobPlan.of(
                        new CronJobState(
                                cronJob,
                                owned,
                                gone(cronJob, owned),
                                scheduledSince(key, cronJob, now)),
                        now);
        if (plan.start().isPresent() && !isCurrent(key, cronJob)) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        plan.notices().forEach(notice -> notice.tell(term.events(), cronJob));
        var failures = new Failures();
        failures.attempt(() -> replaceAndStart(key, cronJob, plan));
        boolean recorded = failures.attempt(() -> writeStatus(key, cronJob, plan));
        for (Job job : plan.history()) {
            // Without the Job, only the status keeps its time from being started again.
            if (recorded || !plan.isUnrecorded(job)) {
                failures.attempt(() -> delete(key, cronJob, job));
            }
        }
        failures.throwFirst();
        return plan.lookAgain();
    }

    private void wakeAllAfterClockStep() {
        Duration offset = Duration.between(term.steady().instant(), term.clock().instant());
        if (offset.minus(clockOffset).abs().compareTo(CLOCK_CHECK) > 0) {
            clockOffset = offset;
            cronJobCache.list().forEach(cronJob -> queue.add(ObjectKey.of(cronJob)));
        }
    }

    private void replaceAndStart(ObjectKey key, CronJob cronJob, CronJobPlan plan)
            throws InterruptedException {
        for (Job job : plan.replaced()) {
            delete(key, cronJob, job);
        }
        if (plan.start().isPresent()) {
            Job job = plan.start().get();
            start(key, cronJob, job)
                    .ifPresent(one -> plan.started(one, ScheduledJobs.time(job).orElseThrow()));
        }
    }

    private void writeStatus(ObjectKey key, CronJob cronJob, CronJobPlan plan)
            throws InterruptedException {
        if (plan.changesStatus()) {
            CronJob changed = new CronJobBuilder(cronJob).withStatus(plan.status()).build();
            writes.ofOwner().wrote(key, cronJobs.updateStatus(changed));
        }
    }

    private Instant scheduledSince(ObjectKey key, CronJob cronJob, Instant now) {
        return schedules
                .merge(key, Schedule.of(cronJob), (known, asked) -> known.changedTo(asked, now))
                .since();
    }

    /** Active Jobs that the cache lacks and the server, too: the cache alone may be behind. */
    private Set<String> gone(CronJob cronJob, List<Job> owned) throws InterruptedException {
        Set<String> gone = new HashSet<>();
        if (cronJob.getStatus() == null) {
            return gone;
        }
        Set<String> present =
                owned.stream().map(job -> job.getMetadata().getUid()).collect(Collectors.toSet());
        for (ObjectReference one : cronJob.getStatus().getActive()) {
            if (!present.contains(one.getUid())
                    && jobs.find(one.getNamespace(), one.getName())
                            .filter(job -> job.getMetadata().getUid().equals(one.getUid()))
                            .isEmpty()) {
                gone.add(one.getUid());
            }
        }
        return gone;
    }

    /** Whether the cache shows the CronJob as it is; an earlier leader may have started the Job. */
    private boolean isCurrent(ObjectKey key, CronJob cronJob) throws InterruptedException {
        CronJob stored = cronJobs.require(key);
        writes.ofOwner().wrote(key, stored);
        return stored.getMetadata()
                .getResourceVersion()
                .equals(cronJob.getMetadata().getResourceVersion());
    }

    private void delete(ObjectKey key, CronJob cronJob, Job job) throws InterruptedException {
        String name = job.getMetadata().getName();
        try {
            if (!jobs.delete(job, DeleteOptions.DEFAULT.withPropagationPolicy("Background"))) {
                return;
            }
        } catch (ApiClientException e) {
            term.events().warning(cronJob, "FailedDelete", "Deleted job: " + e.getMessage());
            throw e;
        }
        writes.ofDependents().deleted(key, job);
        term.events().normal(cronJob, "SuccessfulDelete", "Deleted job " + name);
    }

    /** The Job that runs; empty when it can't, and trying again would not help. */
    private Optional<Job> start(ObjectKey key, CronJob cronJob, Job job)
            throws InterruptedException {
        try {
            Job created =
                    brake.create(
                            cronJob, jobs, job, stored -> Owners.isControlledBy(stored, cronJob));
            writes.ofDependents().wrote(key, created);
            term.events()
                    .normal(
                            cronJob,
                            "SuccessfulCreate",
                            "Created job " + created.getMetadata().getName());
            return Optional.of(created);
        } catch (ApiClientException e) {
            if (e.isNamespaceTerminating()) {
                return Optional.empty();
            }
            if (e.isAlreadyExists()) {
                // Made by a start that was cut short, or by someone else.
                return jobs.find(ObjectKey.of(job))
                        .filter(one -> Owners.isControlledBy(one, cronJob));
            }
            term.events().warning(cronJob, "FailedCreate", "Error creating job: " + e.getMessage());
            throw e;
        }
    }
}
