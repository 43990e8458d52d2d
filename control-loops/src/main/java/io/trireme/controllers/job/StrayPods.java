package io.trireme.controllers.job;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.workload.Owners;
import io.trireme.controllers.workload.SlowStart;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Takes the tracking finalizer off pods that no Job will count: their Job is gone or has ended, or
 * they never had one. Otherwise they could not be deleted.
 */
final class StrayPods {
    /** Index of pods with the tracking finalizer by {@link #jobOf}. */
    static final String TRACKED = "job-tracked";

    private final Informer<Job> jobCache;
    private final Informer<Pod> podCache;
    private final ResourceClient<Job> jobs;
    private final TrackingFinalizer finalizer;
    private final SlowStart calls;

    StrayPods(
            Informer<Job> jobCache,
            Informer<Pod> podCache,
            ResourceClient<Job> jobs,
            TrackingFinalizer finalizer,
            SlowStart calls) {
        this.jobCache = jobCache;
        this.podCache = podCache;
        this.jobs = jobs;
        this.finalizer = finalizer;
        this.calls = calls;
    }

    /**
     * The key of the Job that controls a pod. A pod that nothing controls has a key without a name,
     * one that is controlled by something else has none.
     */
    static Optional<ObjectKey> jobOf(Pod pod) {
        String namespace = pod.getMetadata().getNamespace();
        Optional<OwnerReference> controller = Owners.controllerOf(pod);
        if (controller.isEmpty()) {
            return Optional.of(new ObjectKey(namespace, ""));
        }
        return controller
                .filter(owner -> owner.getKind().equals("Job"))
                .filter(owner -> owner.getApiVersion().startsWith("batch/"))
                .map(owner -> new ObjectKey(namespace, owner.getName()));
    }

    /** Adds the index; only before the caches start. */
    static void addIndex(Informer<Pod> pods) {
        pods.addIndex(
                TRACKED,
                pod ->
                        JobPods.tracked(pod)
                                ? jobOf(pod).map(ObjectKey::toString).stream().toList()
                                : List.of());
    }

    /** Releases the strays among the pods of this key. */
    void release(ObjectKey key) throws InterruptedException {
        Optional<Job> cached = jobCache.find(key);
        List<Pod> strays = without(podCache.byIndex(TRACKED, key.toString()), cached);
        if (strays.isEmpty()) {
            return;
        }
        if (!key.name().isEmpty()) {
            // The cache of Jobs may be behind that of pods: then the Job is not gone but new.
            strays = without(strays, jobs.find(key));
        }
        List<Callable<Boolean>> removals =
                strays.stream()
                        .map(pod ->
                                (Callable<Boolean>)
                                        () -> {
                                            finalizer.remove(pod);
                                            return true;
                                        })
                        .toList();
        List<RuntimeException> failures = calls.runAll(removals).failures();
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    private List<Pod> without(List<Pod> pods, Optional<Job> job) {
        return pods.stream().filter(pod -> !counted(pod, job)).toList();
    }

    private boolean counted(Pod pod, Optional<Job> job) {
        if (Owners.controllerOf(pod).isEmpty()) {
            // An open Job that selects it is about to adopt it.
            return jobCache.listNamespace(pod.getMetadata().getNamespace()).stream()
                    .anyMatch(one -> JobState.adopts(one, pod));
        }
        return job.filter(one -> Owners.isControlledBy(pod, one))
                .filter(one -> JobState.open(one) || JobState.managedByOther(one))
                .isPresent();
    }
}
