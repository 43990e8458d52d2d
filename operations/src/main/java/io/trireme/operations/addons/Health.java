package io.trireme.operations.addons;

import io.trireme.operations.addons.AddonStatus.Phase;
import io.trireme.operations.status.Conditions;

import tools.jackson.databind.JsonNode;

import java.util.Optional;

/** The health of one object, as its status shows it. */
record Health(Phase phase, String message) {
    static final Health HEALTHY = new Health(Phase.HEALTHY, "");

    /** On a Deployment that is healthy with fewer replicas than it asks for. */
    private static final String MIN_AVAILABLE = "trireme.io/addon-min-available";

    static Health waiting(String message) {
        return new Health(Phase.PROGRESSING, message);
    }

    static Health failed(String message) {
        return new Health(Phase.FAILED, message);
    }

    static Health of(ObjectRef object, JsonNode live) {
        JsonNode status = live.path("status");
        if (live.path("metadata").has("deletionTimestamp")) {
            return waiting("it is being deleted, and will be created again");
        }
        boolean workload = object.group().equals("apps") && !object.kind().endsWith("Revision");
        if (workload
                && status.path("observedGeneration").asLong(0)
                        < live.at("/metadata/generation").asLong(0)) {
            return waiting("its controller has not seen it yet");
        }
        int replicas = live.at("/spec/replicas").asInt(1);
        return switch (object.groupKind()) {
            case "Deployment.apps" -> ofDeployment(live, replicas);
            case "StatefulSet.apps" -> ofPods(live, replicas, "readyReplicas", "updatedReplicas");
            case "DaemonSet.apps" ->
                    ofPods(
                            live,
                            status.path("desiredNumberScheduled").asInt(0),
                            "numberAvailable",
                            "updatedNumberScheduled");
            case "Job.batch" ->
                    findCondition(live, "Failed", "True")
                            .map(Health::failed)
                            .orElseGet(() ->
                                    live.at("/spec/suspend").asBoolean(false)
                                            ? HEALTHY
                                            : requireCondition(live, "Complete"));
            case "CustomResourceDefinition.apiextensions.k8s.io" ->
                    findCondition(live, "NamesAccepted", "False")
                            .map(Health::failed)
                            .orElseGet(() -> requireCondition(live, "Established"));
            case "APIService.apiregistration.k8s.io" -> requireCondition(live, "Available");
            case "Service" ->
                    live.at("/spec/type").asString("").equals("LoadBalancer")
                                    && status.at("/loadBalancer/ingress").isEmpty()
                            ? waiting("it has no address yet")
                            : HEALTHY;
            case "Pod" ->
                    switch (status.path("phase").asString("")) {
                        case "Succeeded" -> HEALTHY;
                        case "Failed" -> failed("it has failed");
                        default -> requireCondition(live, "Ready");
                    };
            default ->
                    findCondition(live, "Ready", "False")
                            .or(() -> findCondition(live, "Ready", "Unknown"))
                            .map(Health::waiting)
                            .orElse(HEALTHY);
        };
    }

    private static Health ofDeployment(JsonNode live, int replicas) {
        JsonNode status = live.path("status");
        int updated = status.path("updatedReplicas").asInt(0);
        int available = status.path("availableReplicas").asInt(0);
        int needed = live.at("/metadata/annotations").path(MIN_AVAILABLE).asInt(replicas);
        String count = "%d of %d replicas are available".formatted(available, replicas);
        int old = status.path("replicas").asInt(0) - updated;
        if (updated >= replicas && old <= 0 && available >= Math.min(needed, replicas)) {
            return available < replicas ? new Health(Phase.HEALTHY, count) : HEALTHY;
        }
        String message = old > 0 ? old + " replicas are not updated yet" : count;
        return findCondition(live, "Progressing", "False")
                .map(_ -> failed("its progress deadline has passed; " + message))
                .orElseGet(() -> waiting(message));
    }

    private static Health ofPods(
            JsonNode live, int wanted, String readyField, String updatedField) {
        int ready = live.path("status").path(readyField).asInt(0);
        int updated = live.path("status").path(updatedField).asInt(0);
        JsonNode strategy = live.at("/spec/updateStrategy");
        int toUpdate =
                strategy.path("type").asString("").equals("OnDelete")
                        ? 0
                        : wanted - strategy.at("/rollingUpdate/partition").asInt(0);
        if (ready < wanted) {
            return waiting("%d of %d pods are ready".formatted(ready, wanted));
        }
        return updated < toUpdate
                ? waiting("%d of %d pods are updated".formatted(updated, toUpdate))
                : HEALTHY;
    }

    private static Health requireCondition(JsonNode live, String type) {
        return findCondition(live, type, "True").isPresent()
                ? HEALTHY
                : waiting(findCondition(live, type, "False").orElse("it is not " + type + " yet"));
    }

    /** The message of a condition that has the given status. */
    static Optional<String> findCondition(JsonNode live, String type, String status) {
        return Conditions.find(live, type, status)
                .map(one -> one.path("message").asString(type + " is " + status));
    }
}
