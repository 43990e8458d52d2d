package io.trireme.controllers.ttlafterfinished;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.trireme.api.pod.Timestamps;
import io.trireme.controllers.workload.JobStates;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Duration;
import java.util.Optional;

/** How long ended Jobs stay. */
final class ExpiryPlan {
    private ExpiryPlan() {}

    /**
     * How long a Job stays yet; not positive once it has to go. Empty for one that stays for ever,
     * has not ended, or is being deleted.
     */
    static Optional<Duration> remaining(Job job, ReconcileTime time) {
        Integer ttl = job.getSpec().getTtlSecondsAfterFinished();
        if (ttl == null || job.getMetadata().getDeletionTimestamp() != null) {
            return Optional.empty();
        }
        return JobStates.end(job)
                .flatMap(end -> Timestamps.parse(end.getLastTransitionTime()))
                .map(end -> time.remaining(end, Duration.ofSeconds(ttl)));
    }
}
