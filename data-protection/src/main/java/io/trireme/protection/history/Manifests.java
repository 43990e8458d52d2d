package io.trireme.protection.history;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.volume.LocalVolumeProtocol;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns an archived object into one that can be created. These functions are pure. */
final class Manifests {
    private static final List<String> JOB_UID_LABELS =
            List.of("controller-uid", "batch.kubernetes.io/controller-uid");
    private static final Set<String> JOB_ENDS =
            Set.of("Complete", "Failed", "SuccessCriteriaMet", "FailureTarget");

    /** The UIDs of the namespaces that an undeleted one continues, newest first. */
    private static final String FORMER_UIDS = "trireme.io/former-uids";

    private static final int FORMER_UIDS_MAX = 10;

    private Manifests() {}

    /** Returns the object without what belonged to its former self, and without its owners. */
    static ObjectNode of(UndeletePlan.Step step) {
        ObjectNode object = step.object().deepCopy();
        object.withObject("/metadata")
                .remove(
                        List.of(
                                "uid",
                                "resourceVersion",
                                "creationTimestamp",
                                "generation",
                                "deletionTimestamp",
                                "deletionGracePeriodSeconds",
                                "managedFields",
                                "ownerReferences"));
        // The status stays: the server ignores it, unless it is an ordinary field of a custom kind.
        switch (step.resource()) {
            case "namespaces" ->
                    object.withObject("/metadata/annotations")
                            .put(FORMER_UIDS, String.join(",", uids(step.object())));
            case "statefulsets.apps" ->
                    Rollouts.findHeldRevision(step).ifPresent(_ -> Rollouts.hold(object));
            case "persistentvolumes" -> volume(object);
            case "persistentvolumeclaims" ->
                    remove(
                            object,
                            "/metadata/annotations",
                            List.of(
                                    "pv.kubernetes.io/bind-completed",
                                    "pv.kubernetes.io/bound-by-controller"));
            case "secrets" -> secret(object);
            case "pods" -> pod(object, step.object());
            case "jobs.batch" -> job(object);
            case "nodes" -> object.remove("status");
            default -> {}
        }
        return object;
    }

    /** Returns the UID of a namespace, and those of the deleted ones that it continues. */
    static List<String> uids(JsonNode namespace) {
        String former = namespace.at("/metadata/annotations").path(FORMER_UIDS).asString("");
        return Stream.concat(
                        Stream.of(namespace.at("/metadata/uid").asString("")),
                        Stream.of(former.split(",", -1)).filter(uid -> !uid.isEmpty()))
                .limit(FORMER_UIDS_MAX)
                .toList();
    }

    /** Without a UID, the claim reference reserves the volume for the claim of that name. */
    private static void volume(ObjectNode volume) {
        remove(volume, "/spec/claimRef", List.of("uid", "resourceVersion"));
        remove(volume, "/metadata/annotations", List.of("pv.kubernetes.io/bound-by-controller"));
        if (VolumeData.isLocal(volume)
                && VolumeData.goesWithClaim(volume)
                && !volume.at("/metadata/annotations").has(LocalVolumeProtocol.CREATING)) {
            volume.withObject("/metadata/annotations").put(LocalVolumeProtocol.RESTORING, "true");
        }
    }

    /** A token names its account's former UID, so the token controller must issue a new one. */
    private static void secret(ObjectNode secret) {
        if (isAccountToken(secret)) {
            remove(secret, "/data", List.of("token", "ca.crt", "namespace"));
            remove(secret, "/metadata/annotations", List.of("kubernetes.io/service-account.uid"));
        }
    }

    private static boolean isAccountToken(JsonNode secret) {
        return secret.path("type").asString("").equals("kubernetes.io/service-account-token");
    }

    /** A pod is scheduled again, unless its author chose the node. */
    private static void pod(ObjectNode pod, JsonNode archived) {
        remove(pod, "/spec", List.of("ephemeralContainers"));
        if (archived.at("/metadata/managedFields")
                .valueStream()
                .noneMatch(entry -> entry.at("/fieldsV1/f:spec").has("f:nodeName"))) {
            remove(pod, "/spec", List.of("nodeName"));
        }
    }

    /** A Job with progress is created suspended, and resumed only after it has its status back. */
    private static void job(ObjectNode job) {
        if (!job.at("/spec/manualSelector").asBoolean(false)) {
            remove(job, "/spec", List.of("selector"));
            remove(job, "/spec/template/metadata/labels", JOB_UID_LABELS);
            remove(job, "/metadata/labels", JOB_UID_LABELS);
        }
        if (hasProgress(job)) {
            job.withObject("/spec").put("suspend", true);
        }
    }

    /**
     * Whether a Job has done work that it must not repeat. One without {@code completions} counts
     * as complete after its first success, so it starts again unless it had finished.
     */
    static boolean hasProgress(JsonNode job) {
        return isFinishedJob(job) || (job.at("/spec/completions").isNumber() && succeeded(job) > 0);
    }

    /** An Indexed Job counts its successes at once, and another notes them first. */
    private static int succeeded(JsonNode job) {
        return job.at("/status/succeeded").asInt(0)
                + job.at("/status/uncountedTerminatedPods/succeeded").size();
    }

    private static boolean isFinishedJob(JsonNode job) {
        return job.at("/status/conditions")
                .valueStream()
                .anyMatch(condition ->
                        JOB_ENDS.contains(condition.path("type").asString(""))
                                && condition.path("status").asString("").equals("True"));
    }

    /** Whether a finished Job's {@code ttlSecondsAfterFinished} has passed. */
    static boolean isExpiredJob(JsonNode job, Instant now) {
        JsonNode ttl = job.at("/spec/ttlSecondsAfterFinished");
        return ttl.isNumber()
                && job.at("/status/conditions")
                        .valueStream()
                        .filter(one -> one.path("type").asString("").matches("Complete|Failed"))
                        .filter(one -> one.path("status").asString("").equals("True"))
                        .map(one -> one.path("lastTransitionTime"))
                        .filter(JsonNode::isString)
                        .anyMatch(end ->
                                Instant.parse(end.asString())
                                        .plusSeconds(ttl.asLong())
                                        .isBefore(now));
    }

    /** The status of a Job with progress, without the pods that no longer exist. */
    static ObjectNode jobStatus(JsonNode job) {
        ObjectNode patch =
                JsonNodeFactory.instance.objectNode().set("status", job.path("status").deepCopy());
        remove(
                patch,
                "/status",
                List.of("active", "ready", "terminating", "uncountedTerminatedPods"));
        if (!isFinishedJob(job)) {
            patch.withObject("/status")
                    .retain("failed", "completedIndexes", "failedIndexes")
                    .put("succeeded", succeeded(job));
        }
        return patch;
    }

    /**
     * The status of a custom object. Generations begin again, so an observed one would make its
     * controller take the new object for reconciled.
     */
    static ObjectNode customStatus(JsonNode object) {
        JsonNode status = object.path("status").deepCopy();
        Stream.concat(Stream.of(status), status.path("conditions").valueStream())
                .filter(part -> part.path("observedGeneration").isNumber())
                .forEach(part -> ((ObjectNode) part).put("observedGeneration", 0));
        return JsonNodeFactory.instance.objectNode().set("status", status);
    }

    /** Whether anybody has written the status subresource of an object. */
    static boolean hasStatusWriter(JsonNode live) {
        return live.at("/metadata/managedFields")
                .valueStream()
                .anyMatch(entry -> entry.path("subresource").asString("").equals("status"));
    }

    /**
     * Removes the address or port that a rejection names as taken.
     *
     * @return what was given up; empty if the rejection has another cause
     */
    static Optional<String> releaseTaken(ObjectNode service, ApiStatus.Cause cause) {
        if (!cause.message()
                .matches("(?s).*(failed to allocate|already allocated|not in the valid range).*")) {
            return Optional.empty();
        }
        var port = Pattern.compile("spec\\.ports\\[([0-9]+)]\\.nodePort").matcher(cause.field());
        if (port.matches()) {
            return release(service, "/spec/ports/" + port.group(1), "nodePort");
        }
        if (cause.field().startsWith("spec.clusterIP")) {
            remove(service, "/spec", List.of("clusterIPs"));
            return release(service, "/spec", "clusterIP");
        }
        return cause.field().equals("spec.healthCheckNodePort")
                ? release(service, "/spec", "healthCheckNodePort")
                : Optional.empty();
    }

    private static Optional<String> release(ObjectNode service, String parent, String field) {
        String value = service.at(parent).path(field).asString("");
        remove(service, parent, List.of(field));
        return value.isEmpty() ? Optional.empty() : Optional.of(field + " " + value);
    }

    /**
     * Returns the former field managers, so that their next apply meets no conflict, and those that
     * have written since the object was created again.
     *
     * @param owners the new UID of each owner, by its former one
     */
    static ArrayNode managedFields(JsonNode archived, JsonNode live, Map<String, String> owners) {
        var entries = new LinkedHashMap<String, JsonNode>();
        archived.at("/metadata/managedFields")
                .valueStream()
                .filter(entry -> !entry.path("subresource").asString("").equals("status"))
                .forEach(entry -> entries.put(identity(entry), withOwners(entry, owners)));
        live.at("/metadata/managedFields")
                .forEach(entry -> entries.putIfAbsent(identity(entry), entry));
        ArrayNode result = JsonNodeFactory.instance.arrayNode();
        entries.values().stream().filter(entry -> !isOurs(entry)).forEach(result::add);
        if (result.isEmpty()) {
            // An empty list would not clear the managers of a custom resource. This one does.
            result.addObject();
        }
        return result;
    }

    private static JsonNode withOwners(JsonNode entry, Map<String, String> owners) {
        JsonNode copy = entry.deepCopy();
        if (copy.at("/fieldsV1/f:metadata/f:ownerReferences") instanceof ObjectNode references) {
            owners.forEach((former, now) -> {
                JsonNode fields = references.remove("k:{\"uid\":\"" + former + "\"}");
                if (fields != null) {
                    references.set("k:{\"uid\":\"" + now + "\"}", fields);
                }
            });
        }
        return copy;
    }

    private static String identity(JsonNode entry) {
        return Stream.of("manager", "operation", "subresource")
                .map(field -> entry.path(field).asString(""))
                .collect(Collectors.joining("/"));
    }

    /** Whether an undelete created the object and was interrupted before it finished it. */
    static boolean isUnfinished(JsonNode live) {
        return live.at("/metadata/managedFields").valueStream().anyMatch(Manifests::isOurs);
    }

    private static boolean isOurs(JsonNode entry) {
        return entry.path("manager").asString("").equals(HistoryClient.MANAGER);
    }

    /** What a ServiceAccount has beyond the one that the controller creates in a new namespace. */
    static ObjectNode accountSettings(JsonNode account) {
        var settings = (ObjectNode) account.deepCopy();
        settings.retain("metadata", "secrets", "imagePullSecrets", "automountServiceAccountToken");
        if (settings.withObject("/metadata").retain("labels", "annotations").isEmpty()) {
            settings.remove("metadata");
        }
        return settings;
    }

    /** What a user should know before the object is created. */
    static String note(UndeletePlan.Step step) {
        return switch (step.resource()) {
            case "jobs.batch" ->
                    isFinishedJob(step.object())
                            ? "as finished"
                            : hasProgress(step.object())
                                    ? "it had not finished, and keeps its completions: %d"
                                            .formatted(succeeded(step.object()))
                                    : "it had not finished, and starts again";
            case "cronjobs.batch" -> "it does not make up missed runs";
            case "secrets" -> isAccountToken(step.object()) ? "with a new token" : "";
            case "pods" -> "it starts again";
            case "statefulsets.apps", "daemonsets.apps" -> Rollouts.note(step);
            case "persistentvolumes" -> {
                String claim = VolumeData.claimOf(step.object());
                yield claim.isEmpty()
                        ? step.note()
                        : ("for the claim " + claim + " " + step.note()).strip();
            }
            default -> step.note();
        };
    }

    private static void remove(ObjectNode object, String parent, List<String> fields) {
        if (object.at(parent) instanceof ObjectNode node) {
            node.remove(fields);
        }
    }
}
