package io.trireme.protection.history;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The state of a workload's rollout, which its spec does not hold. A Deployment has it in its
 * ReplicaSets. A StatefulSet has it in ControllerRevisions and in its status. These functions are
 * pure.
 */
final class Rollouts {
    private static final Set<String> REVISIONS =
            Set.of("replicasets.apps", "controllerrevisions.apps");
    private static final Set<String> WORKLOADS = Set.of("Deployment", "StatefulSet", "DaemonSet");

    private Rollouts() {}

    /** Returns the UID of the workload of which an object is a revision. */
    static Optional<String> findWorkload(String resource, JsonNode object) {
        return object.at("/metadata/ownerReferences")
                .valueStream()
                .filter(_ -> REVISIONS.contains(resource))
                .filter(owner -> owner.path("controller").asBoolean(false))
                .filter(owner -> owner.path("apiVersion").asString("").equals("apps/v1"))
                .filter(owner -> WORKLOADS.contains(owner.path("kind").asString("")))
                .map(owner -> owner.path("uid").asString(""))
                .findFirst();
    }

    /** Returns the earlier revision on which a StatefulSet's partition holds pods. */
    static Optional<String> findHeldRevision(UndeletePlan.Step step) {
        JsonNode set = step.object();
        return Optional.of(set.at("/status/currentRevision").asString(""))
                .filter(_ -> step.is("statefulsets.apps") && partition(set) > 0)
                .filter(current -> !current.isEmpty())
                .filter(current -> !current.equals(set.at("/status/updateRevision").asString("")));
    }

    private static int partition(JsonNode set) {
        return set.at("/spec/updateStrategy/rollingUpdate/partition").asInt(0);
    }

    /**
     * Keeps a StatefulSet from starting pods until it has its status back. With a rolling update,
     * its controller would take a set without pods for updated, and overwrite the revision.
     */
    static void hold(ObjectNode set) {
        set.withObject("/spec")
                .put("replicas", 0)
                .putObject("updateStrategy")
                .put("type", "OnDelete");
    }

    /** The patch of the spec that undoes {@link #hold}. */
    static ObjectNode release(JsonNode archived) {
        ObjectNode spec = JsonNodeFactory.instance.objectNode();
        for (String field : List.of("replicas", "updateStrategy")) {
            spec.set(field, archived.path("spec").get(field));
        }
        return spec;
    }

    /** Says how many pods of a StatefulSet or DaemonSet change their template; empty if none do. */
    static String note(UndeletePlan.Step step) {
        JsonNode status = step.object().path("status");
        int before =
                step.is("daemonsets.apps")
                        ? status.path("currentNumberScheduled").asInt(0)
                                - status.path("updatedNumberScheduled").asInt(0)
                        : status.path("replicas").asInt(0)
                                - status.path("updatedReplicas").asInt(0);
        int after =
                findHeldRevision(step).isEmpty()
                        ? 0
                        : Math.min(
                                partition(step.object()),
                                step.object().at("/spec/replicas").asInt(1));
        return before == after
                ? ""
                : "its rollout had not finished: %d of its pods ran an earlier template, and %d will"
                        .formatted(before, after);
    }
}
