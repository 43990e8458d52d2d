package io.trireme.chaostests.faults;

import io.trireme.chaostests.controllers.ObjectHistory;
import io.trireme.chaostests.controllers.ObjectId;
import io.trireme.chaostests.controllers.SchedulingRules;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Odd rounds fill every CPU with pods of no priority, and even rounds add pods that preempt some of
 * them. Every round also replaces a set of pods that need a node each, of which two never fit.
 */
final class SchedulingWork implements ControllerWork {
    static final int NODES = 6;

    /** Of a hollow node. */
    private static final int NODE_CPUS = 64;

    private static final int FILLER_CPUS = 8;
    private static final int PREEMPTOR_CPUS = 16;
    private static final int FILLERS = NODES * NODE_CPUS / FILLER_CPUS;

    /** So few that they leave space for a preemptor with anti-affinity on every node. */
    private static final int BATCH = 3;

    private final PatientKubectl kubectl;
    private final String namespace;
    private List<Replicas> wanted = List.of();

    /**
     * One Deployment in one round.
     *
     * @param fitting how many of its pods run when the round is done
     */
    private record Replicas(String name, int count, int fitting, int cpus, String podSpec) {
        String manifest() {
            return """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: %1$s}
            spec:
              replicas: %2$d
              strategy: {type: Recreate}
              selector: {matchLabels: {app: %1$s}}
              template:
                metadata: {labels: {app: %1$s}}
                spec: {%4$s terminationGracePeriodSeconds: 2, containers: [
                  {name: main, image: "example.test/main:1", resources: {requests: {cpu: "%3$d"}}}]}
            """
                    .formatted(name, count, cpus, podSpec);
        }

        boolean isReachedBy(JsonNode deployment) {
            var status = deployment.path("status");
            return status.path("observedGeneration").asInt(0)
                            == deployment.at("/metadata/generation").asInt()
                    && status.path("replicas").asInt(0) == count
                    && status.path("updatedReplicas").asInt(0) == count
                    && status.path("readyReplicas").asInt(0) == fitting;
        }
    }

    SchedulingWork(PatientKubectl kubectl, String namespace) {
        this.kubectl = kubectl;
        this.namespace = namespace;
    }

    @Override
    public void begin(int round) {
        int urgent = round % 2 == 0 ? NODES : 0;
        int batch = round % 2 == 0 ? BATCH : 0;
        int victims = (urgent + batch) * PREEMPTOR_CPUS / FILLER_CPUS;
        String high = "priorityClassName: high,";
        wanted =
                List.of(
                        new Replicas(
                                "apart",
                                NODES + 2,
                                NODES,
                                0,
                                apart("apart") + "hostname: round-" + round + ","),
                        new Replicas("filler", FILLERS, FILLERS - victims, FILLER_CPUS, ""),
                        new Replicas("batch", batch, batch, PREEMPTOR_CPUS, high),
                        new Replicas(
                                "urgent", urgent, urgent, PREEMPTOR_CPUS, high + apart("urgent")));
        kubectl.apply(
                "apiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\nmetadata: {name: high}\nvalue: 100\n"
                        + wanted.stream()
                                .map(one -> "---\n" + one.manifest())
                                .collect(Collectors.joining()));
    }

    private static String apart(String app) {
        return " affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{"
                + "topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: "
                + app
                + "}}}]}}, ";
    }

    @Override
    public boolean done(ObjectHistory history) {
        return wanted.stream()
                .allMatch(one ->
                        history.find("apps/deployments", namespace, one.name())
                                .filter(one::isReachedBy)
                                .isPresent());
    }

    @Override
    public boolean concerns(ObjectId id) {
        return id.namespace().equals(namespace);
    }

    @Override
    public SchedulingRules rules() {
        var cpus = new TreeMap<String, Integer>();
        for (int i = 1; i <= NODES; i++) {
            cpus.put("hollow-" + i, NODE_CPUS);
        }
        return new SchedulingRules(cpus);
    }
}
