package io.trireme.chaostests.faults;

import io.trireme.chaostests.controllers.ObjectHistory;
import io.trireme.chaostests.controllers.ObjectId;
import io.trireme.chaostests.controllers.OrdinalRules;
import io.trireme.chaostests.controllers.Rules;

/** A StatefulSet grows from one pod to many, in order; then the next one does. */
final class ScaleUpWork implements ControllerWork {
    private static final int REPLICAS = 30;

    private final PatientKubectl kubectl;
    private final String namespace;
    private String set = "";

    ScaleUpWork(PatientKubectl kubectl, String namespace) {
        this.kubectl = kubectl;
        this.namespace = namespace;
    }

    @Override
    public void begin(int round) {
        if (!set.isEmpty()) {
            kubectl.run("delete", "statefulset", set, "--ignore-not-found", "--wait=false");
        }
        set = "steps" + round;
        kubectl.apply(manifest());
        kubectl.run("scale", "statefulset", set, "--replicas=" + REPLICAS);
    }

    private String manifest() {
        return """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: %1$s}
        spec:
          replicas: 1
          serviceName: %1$s
          selector: {matchLabels: {app: %1$s}}
          template:
            metadata: {labels: {app: %1$s}}
            spec:
              terminationGracePeriodSeconds: 1
              containers: [{name: main, image: "example.test/db:1"}]
        """
                .formatted(set);
    }

    @Override
    public boolean done(ObjectHistory history) {
        return history.find("apps/statefulsets", namespace, set)
                .filter(one -> one.path("status").path("readyReplicas").asInt(0) == REPLICAS)
                .isPresent();
    }

    @Override
    public boolean concerns(ObjectId id) {
        return id.namespace().equals(namespace);
    }

    @Override
    public Rules rules() {
        return new OrdinalRules();
    }
}
