package io.trireme.apiserver.registry.admission;

import static io.trireme.apiserver.registry.admission.NodeRestriction.changes;
import static io.trireme.apiserver.registry.admission.NodeRestriction.violation;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.authorization.References;

import tools.jackson.databind.JsonNode;

import java.util.Optional;

/** The part of {@link NodeRestriction} about pods. Each check returns the violation, if any. */
record NodePodRules(LiveReader live) {
    private static final GroupResource NODES = new GroupResource("", "nodes");

    Optional<String> check(String node, AdmissionRequest request) {
        String who = "node \"" + node + "\" ";
        return switch (request.subresource()) {
            case "" ->
                    switch (request.operation()) {
                        case CREATE -> create(node, who, request.object().orElseThrow());
                        case DELETE ->
                                violation(
                                        !isOn(node, request.before().orElseThrow()),
                                        who
                                                + "can only delete pods with spec.nodeName set to itself");
                        case UPDATE, CONNECT ->
                                Optional.of(
                                        "unexpected operation \"%s\", %scan only create and delete mirror pods"
                                                .formatted(request.operation(), who));
                    };
            case "status" -> status(node, who, request);
            // Checked for the Eviction, and again for each write of the pod that follows from it.
            case "eviction" ->
                    violation(
                            !isOn(
                                    node,
                                    request.before()
                                            .map(JsonNode.class::cast)
                                            .orElseGet(() ->
                                                    require(
                                                            request.resource(),
                                                            request.namespace(),
                                                            request.name()))),
                            "node "
                                    + node
                                    + " can only evict pods with spec.nodeName set to itself");
            case String other ->
                    Optional.of(
                            "unexpected pod subresource \""
                                    + other
                                    + "\", only 'status' and 'eviction' are allowed");
        };
    }

    private Optional<String> create(String node, String who, JsonNode pod) {
        if (!References.isMirror(pod)) {
            return Optional.of(
                    "pod does not have \"%s\" annotation, %scan only create mirror pods"
                            .formatted(References.MIRROR_ANNOTATION, who));
        }
        if (!isOn(node, pod)) {
            return Optional.of(who + "can only create pods with spec.nodeName set to itself");
        }
        return owner(node, who, pod.path("metadata").path("ownerReferences"))
                .or(() -> MirrorPodReferences.findViolation(who, pod));
    }

    private Optional<String> owner(String node, String who, JsonNode owners) {
        if (owners.size() > 1) {
            return Optional.of(
                    who + "can only create pods with a single owner reference set to itself");
        }
        var owner = owners.path(0);
        if (!Fields.text(owner, "apiVersion").equals("v1")
                || !Fields.text(owner, "kind").equals("Node")
                || !Fields.text(owner, "name").equals(node)) {
            return Optional.of(who + "can only create pods with an owner reference set to itself");
        }
        if (!Fields.flag(owner, "controller")) {
            return Optional.of(
                    who + "can only create pods with a controller owner reference set to itself");
        }
        if (Fields.flag(owner, "blockOwnerDeletion")) {
            return Optional.of(who + "must not set blockOwnerDeletion on an owner reference");
        }
        String claimed = Fields.text(owner, "uid");
        String actual = Fields.text(require(NODES, "", node), "metadata", "uid");
        return violation(
                !claimed.equals(actual),
                "node %s UID mismatch: expected %s got %s".formatted(node, claimed, actual));
    }

    private static Optional<String> status(String node, String who, AdmissionRequest request) {
        if (!isOn(node, request.before().orElseThrow())) {
            return Optional.of(
                    who + "can only update pod status for pods with spec.nodeName set to itself");
        }
        if (changes(request, "metadata", "labels")) {
            return Optional.of(who + "cannot update labels through pod status");
        }
        if (changes(request, "status", "resourceClaimStatuses")) {
            return Optional.of(who + "cannot update resource claim statues");
        }
        return violation(
                changes(request, "status", "extendedResourceClaimStatus"),
                who + "cannot update extended resource claim status");
    }

    private static boolean isOn(String node, JsonNode pod) {
        return Fields.text(pod, "spec", "nodeName").equals(node);
    }

    private JsonNode require(GroupResource resource, String namespace, String name) {
        return live.read(resource, namespace, name)
                .orElseThrow(() -> new ApiStatusException(ApiStatus.notFound(resource, name)));
    }
}
