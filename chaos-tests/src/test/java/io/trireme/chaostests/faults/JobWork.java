package io.trireme.chaostests.faults;

import io.trireme.chaostests.controllers.IndexedJobRules;
import io.trireme.chaostests.controllers.ObjectHistory;
import io.trireme.chaostests.controllers.ObjectId;
import io.trireme.chaostests.controllers.Rules;

import java.time.Duration;

/** An indexed Job of 500 pods, a few at once; then the next one. */
final class JobWork implements ControllerWork {
    private static final int COMPLETIONS = 500;
    private static final int PARALLELISM = 20;

    private final PatientKubectl kubectl;
    private final String namespace;
    private final Duration podTime;
    private String job = "";

    /**
     * @param length how long one Job takes at least
     */
    JobWork(PatientKubectl kubectl, String namespace, Duration length) {
        this.kubectl = kubectl;
        this.namespace = namespace;
        this.podTime = length.multipliedBy(PARALLELISM).dividedBy(COMPLETIONS);
    }

    @Override
    public void begin(int round) {
        job = "count-" + round;
        kubectl.apply(manifest());
    }

    private String manifest() {
        return """
        apiVersion: batch/v1
        kind: Job
        metadata: {name: %s}
        spec:
          completionMode: Indexed
          completions: %d
          parallelism: %d
          template:
            metadata:
              annotations: {hollow.trireme.io/run-ms: "%d"}
            spec:
              restartPolicy: Never
              containers: [{name: main, image: "example.test/count:1"}]
        """
                .formatted(job, COMPLETIONS, PARALLELISM, podTime.toMillis());
    }

    @Override
    public boolean done(ObjectHistory history) {
        return history.find("batch/jobs", namespace, job)
                .filter(one -> one.path("status").has("completionTime"))
                .isPresent();
    }

    @Override
    public boolean concerns(ObjectId id) {
        return id.namespace().equals(namespace);
    }

    @Override
    public Rules rules() {
        return new IndexedJobRules();
    }
}
