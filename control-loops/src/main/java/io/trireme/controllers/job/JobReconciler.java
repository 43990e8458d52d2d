package io.trireme.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.trireme.api.pod.LabelMatcher;
import io.trireme.client.ObjectKey;
import io.trireme.client.ObjectList;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.AdmissionBrake;
import io.trireme.controllers.loop.Failures;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnedPods;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.Timelines;
import io.trireme.controllers.workload.ClaimPlan;
import io.trireme.controllers.workload.Claims;
import io.trireme.controllers.workload.Owners;
import io.trireme.controllers.workload.ReconcileTime;
import io.trireme.controllers.workload.SlowStart;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/** Carries out the plans for Jobs during one term as leader. */
final class JobReconciler {
    private final Informer<Job> jobCache;
    private final Informer<Pod> podCache;
    private final OwnerWrites<Job, Pod> writes;
    private final LeaderTerm term;
    private final Timelines<ObjectKey> timelines;
    private final AdmissionBrake brake;
    private final ResourceClient<Job> jobs;
    private final ResourceClient<Pod> pods;
    private final TrackingFinalizer finalizer;
    private final SlowStart calls;
    private final StrayPods strays;
    private final Map<ObjectKey, KnownJob> known = new ConcurrentHashMap<>();

    /**
     * @param calls how many calls run at once for one Job
     */
    JobReconciler(
            Informer<Job> jobCache,
            Informer<Pod> podCache,
            OwnerWrites<Job, Pod> writes,
            LeaderTerm term,
            SlowStart calls) {
        this.jobCache = jobCache;
        this.podCache = podCache;
        this.writes = writes;
        this.term = term;
        this.timelines = new Timelines<>(term);
        this.brake = new AdmissionBrake(term);
        this.calls = calls;
        this.jobs = term.client().resource(Job.class);
        this.pods = term.client().resource(Pod.class);
        this.finalizer = new TrackingFinalizer(pods);
        this.strays = new StrayPods(jobCache, podCache, jobs, finalizer, calls);
    }

    Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        var failures = new Failures();
        failures.attempt(() -> strays.release(key));
        Optional<Duration> again = reconcileJob(key);
        failures.throwFirst();
        return again;
    }

    private Optional<Duration> reconcileJob(ObjectKey key) throws InterruptedException {
        Optional<Job> cached = jobCache.find(key).filter(JobState::open);
        if (cached.isEmpty()) {
            known.remove(key);
            writes.forget(key);
            timelines.forget(key);
            return Optional.empty();
        }
        KnownJob job = meet(key, cached.get());
        Optional<Job> settled =
                writes.findSettled(key).filter(now -> now.getMetadata().getUid().equals(job.uid()));
        return settled.isPresent()
                ? sync(key, settled.get(), job)
                : Optional.of(OwnerWrites.CACHE_WAIT);
    }

    /**
     * Makes sure that the caches are waited for until they show what earlier leaders have done for
     * a Job, and what a call of unknown outcome may have left. Without this, a pod could be made or
     * counted twice.
     */
    private KnownJob meet(ObjectKey key, Job job) throws InterruptedException {
        String uid = job.getMetadata().getUid();
        KnownJob before = known.get(key);
        boolean same = before != null && before.uid().equals(uid);
        if (same && !writes.ofDependents().inDoubt(key)) {
            return before;
        }
        KnownJob met = same ? before : new KnownJob(uid);
        ObjectList<Pod> stored = ownedPods(job).stored(job.getSpec().getSelector());
        // After the pods: each finalizer that is gone from them is accounted for in this status.
        jobs.find(key).ifPresent(now -> writes.ofOwner().wrote(key, now));
        writes.ofDependents().resolve(key, stored.items());
        met.look(stored);
        known.put(key, met);
        return met;
    }

    private OwnedPods ownedPods(Job job) {
        return new OwnedPods(job, writes.ofDependents(), term);
    }

    private Optional<Duration> sync(ObjectKey key, Job job, KnownJob knowledge)
            throws InterruptedException {
        List<Pod> owned = knowledge.see(claim(job));
        ReconcileTime time = timelines.begin(key);
        Instant now = time.wall();
        var state = new JobState(job, owned, knowledge.released());
        JobPlan plan = JobPlan.of(state, knowledge.backoff(state, time), time);
        var failures = new ArrayList<RuntimeException>();
        int created = create(job, plan, failures);
        List<Pod> deleted = delete(job, plan, knowledge, failures);
        track(key, plan, knowledge, failures);
        StatusPlan status = StatusPlan.of(state, plan, created, deleted, now);
        Job stored = job;
        if (!status.release().isEmpty()) {
            stored = store(key, job, status.noted());
            release(status.release(), knowledge, failures);
        }
        JobStatus last = status.counted(knowledge.released(), now);
        Job _ = store(key, stored, last);
        JobEvents.tell(term.events(), job, last);
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
        return plan.lookAgain();
    }

    private List<Pod> claim(Job job) throws InterruptedException {
        var plan =
                ClaimPlan.of(
                        job,
                        LabelMatcher.of(job.getSpec().getSelector()),
                        ClusterCaches.candidates(podCache, job));
        List<Pod> adopted = new ArrayList<>();
        for (Pod orphan : plan.adopt()) {
            // First, so that one that has ended already counts.
            adopted.add(JobPods.tracked(orphan) ? orphan : finalizer.add(orphan));
        }
        return new Claims<>(jobs, pods)
                .claim(
                        job,
                        Owners.controllerReference(job, "batch/v1", "Job"),
                        new ClaimPlan<>(plan.owned(), adopted, plan.release()));
    }

    private int create(Job job, JobPlan plan, List<RuntimeException> failures)
            throws InterruptedException {
        var outcome =
                ownedPods(job)
                        .create(
                                plan.create(),
                                calls,
                                brake,
                                (wanted, stored) -> JobPods.recognized(job, wanted, stored));
        failures.addAll(outcome.failures());
        return outcome.results().size();
    }

    private List<Pod> delete(
            Job job, JobPlan plan, KnownJob knowledge, List<RuntimeException> failures)
            throws InterruptedException {
        OwnedPods actor = ownedPods(job);
        List<Callable<Pod>> deletions = new ArrayList<>();
        for (Pod pod : plan.delete()) {
            deletions.add(() -> {
                if (plan.verdict().isEmpty()) {
                    untrack(pod, knowledge);
                }
                boolean _ = actor.delete(pod);
                return pod;
            });
        }
        var outcome = calls.runAll(deletions);
        failures.addAll(outcome.failures());
        return outcome.results();
    }

    private void track(
            ObjectKey key, JobPlan plan, KnownJob knowledge, List<RuntimeException> failures)
            throws InterruptedException {
        List<Callable<Pod>> additions = new ArrayList<>();
        for (Pod pod : plan.track()) {
            additions.add(() -> {
                Pod tracked = finalizer.add(pod);
                writes.ofDependents().wrote(key, tracked);
                knowledge.released().remove(pod.getMetadata().getUid());
                return tracked;
            });
        }
        failures.addAll(calls.runAll(additions).failures());
    }

    private void release(List<Pod> ended, KnownJob knowledge, List<RuntimeException> failures)
            throws InterruptedException {
        List<Callable<Boolean>> removals = new ArrayList<>();
        ended.forEach(pod -> removals.add(() -> untrack(pod, knowledge)));
        failures.addAll(calls.runAll(removals).failures());
    }

    private boolean untrack(Pod pod, KnownJob knowledge) throws InterruptedException {
        finalizer.remove(pod);
        return knowledge.released().add(pod.getMetadata().getUid());
    }

    /** The Job with this status; a change since it was read is a conflict. */
    private Job store(ObjectKey key, Job job, JobStatus status) throws InterruptedException {
        if (status.equals(job.getStatus())) {
            return job;
        }
        Job stored = jobs.updateStatus(new JobBuilder(job).withStatus(status).build());
        writes.ofOwner().wrote(key, stored);
        return stored;
    }
}
