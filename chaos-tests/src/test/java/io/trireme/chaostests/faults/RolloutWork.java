package io.trireme.chaostests.faults;

import io.trireme.chaostests.controllers.ObjectHistory;
import io.trireme.chaostests.controllers.ObjectId;
import io.trireme.chaostests.controllers.RolloutRules;
import io.trireme.chaostests.controllers.Rules;

import tools.jackson.databind.JsonNode;

/** A Deployment gets one new image after the other. */
record RolloutWork(PatientKubectl kubectl, String namespace) implements ControllerWork {
    private static final int REPLICAS = 12;
    private static final int SURGE = 3;
    private static final int UNAVAILABLE = 2;

    @Override
    public void begin(int round) {
        kubectl.apply(manifest(round));
    }

    private static String manifest(int round) {
        return """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          replicas: %d
          minReadySeconds: 1
          strategy: {rollingUpdate: {maxSurge: %d, maxUnavailable: %d}}
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              containers: [{name: main, image: "example.test/web:%d"}]
        """
                .formatted(REPLICAS, SURGE, UNAVAILABLE, round);
    }

    @Override
    public boolean done(ObjectHistory history) {
        return history.find("apps/deployments", namespace, "web")
                .filter(this::complete)
                .isPresent();
    }

    private boolean complete(JsonNode deployment) {
        var status = deployment.path("status");
        return status.path("observedGeneration").asInt(0)
                        == deployment.path("metadata").path("generation").asInt()
                && status.path("updatedReplicas").asInt(0) == REPLICAS
                && status.path("availableReplicas").asInt(0) == REPLICAS
                && status.path("replicas").asInt(0) == REPLICAS;
    }

    @Override
    public boolean concerns(ObjectId id) {
        return id.namespace().equals(namespace);
    }

    @Override
    public Rules rules() {
        return new RolloutRules(REPLICAS + SURGE, REPLICAS - UNAVAILABLE);
    }
}
