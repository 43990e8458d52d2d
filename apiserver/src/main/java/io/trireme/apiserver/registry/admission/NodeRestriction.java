package io.trireme.apiserver.registry.admission;

import static io.trireme.apiserver.registry.admission.AdmissionRequest.Operation.CONNECT;
import static io.trireme.apiserver.registry.admission.AdmissionRequest.Operation.CREATE;
import static io.trireme.apiserver.registry.admission.AdmissionRequest.Operation.DELETE;
import static io.trireme.apiserver.registry.admission.AdmissionRequest.Operation.UPDATE;

import io.trireme.api.kinds.Fields;
import io.trireme.api.names.NodeLabels;
import io.trireme.api.pem.CertificateRequest;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.authorization.NodeIdentity;
import io.trireme.apiserver.rbac.Authorizer;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Kubernetes' NodeRestriction: a node may write only its own Node, Lease and CSINode, and the
 * objects of its own pods. It applies whichever authorizer allowed the request.
 */
public final class NodeRestriction implements Admission {
    private static final Set<String> KUBELET_SIGNERS =
            Set.of("kubernetes.io/kubelet-serving", "kubernetes.io/kube-apiserver-client-kubelet");

    /** The fields of a claim's status that a node sets when it expands the file system. */
    private static final List<String> EXPANSION_FIELDS =
            List.of("capacity", "conditions", "allocatedResources", "allocatedResourceStatuses");

    private final NodeNetworkRules network;
    private final NodePodRules pods;
    private final NodeTokenRules tokens;

    public NodeRestriction(ObjectReader cached, LiveReader live, Authorizer authorizer) {
        this.network = new NodeNetworkRules(cached);
        this.pods = new NodePodRules(live);
        this.tokens = new NodeTokenRules(cached, live, authorizer);
    }

    @Override
    public void admit(AdmissionRequest request) {
        // Only the authorizers decide on exec, attach, port forwarding and proxying.
        if (request.operation() == CONNECT) {
            return;
        }
        var violation = NodeIdentity.findName(request.user()).flatMap(node -> check(node, request));
        if (violation.isPresent()) {
            throw new ApiStatusException(
                    ApiStatus.forbidden(
                            request.resource(), shownName(request), violation.get(), List.of()));
        }
    }

    private static String shownName(AdmissionRequest request) {
        String prefix =
                request.object()
                        .map(one -> Fields.text(one, "metadata", "generateName"))
                        .orElse("");
        return request.name().isEmpty() && !prefix.isEmpty() ? prefix : request.shownName();
    }

    private Optional<String> check(String node, AdmissionRequest request) {
        if (node.isEmpty()) {
            return Optional.of(
                    "could not determine node from user \"" + request.user().name() + "\"");
        }
        return switch (request.resource().group() + "/" + request.resource().resource()) {
            case "/pods" -> pods.check(node, request);
            case "/serviceaccounts" -> tokens.check(node, request);
            case "/nodes" -> node(node, request).or(() -> network.check(node, request));
            case "/persistentvolumeclaims" -> claim(node, request);
            case "coordination.k8s.io/leases" ->
                    request.namespace().equals("kube-node-lease")
                            ? namedAfter(node, request, "node lease")
                            : Optional.of(
                                    "can only access leases in the \"kube-node-lease\" system namespace");
            case "storage.k8s.io/csinodes" -> namedAfter(node, request, "CSINode");
            case "resource.k8s.io/resourceslices" -> resourceSlice(node, request);
            case "certificates.k8s.io/certificatesigningrequests" -> signingRequest(node, request);
            case String _ -> Optional.empty();
        };
    }

    private static Optional<String> node(String node, AdmissionRequest request) {
        String notAllowed = "node \"" + node + "\" is not allowed to ";
        if (!request.name().equals(node)) {
            return Optional.of(notAllowed + "modify node \"" + request.name() + "\"");
        }
        if (request.operation() == CREATE) {
            var object = request.object().orElseThrow();
            if (object.path("spec").hasNonNull("configSource")) {
                return Optional.of(notAllowed + "create pods with a non-nil configSource");
            }
            return restrictedLabels(object, MissingNode.getInstance())
                    .map(labels -> notAllowed + "set the following labels: " + labels);
        }
        if (request.operation() != UPDATE) {
            return Optional.empty();
        }
        var object = request.object().orElseThrow();
        if (object.path("spec").hasNonNull("configSource")
                && changes(request, "spec", "configSource")) {
            return Optional.of(notAllowed + "update configSource to a new non-nil configSource");
        }
        if (changes(request, "spec", "taints")) {
            return Optional.of(notAllowed + "modify taints");
        }
        if (changes(request, "metadata", "ownerReferences")) {
            return Optional.of(notAllowed + "modify ownerReferences");
        }
        return restrictedLabels(object, request.before().orElseThrow())
                .map(labels -> "is not allowed to modify labels: " + labels);
    }

    /** The restricted labels that are added, changed or removed. */
    private static Optional<String> restrictedLabels(JsonNode object, JsonNode before) {
        var after = Fields.at(object, "metadata", "labels");
        var old = Fields.at(before, "metadata", "labels");
        var keys = new TreeSet<>(after.propertyNames());
        keys.addAll(old.propertyNames());
        keys.removeIf(
                key -> after.path(key).equals(old.path(key)) || !NodeLabels.isRestricted(key));
        return keys.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", keys));
    }

    /** Whether an update changes a list or an object; an empty one equals an absent one. */
    static boolean changes(AdmissionRequest update, String... path) {
        var after = Fields.at(update.object().orElseThrow(), path);
        var before = Fields.at(update.before().orElseThrow(), path);
        return !(after.isEmpty() && before.isEmpty()) && !Fields.same(after, before);
    }

    private static Optional<String> claim(String node, AdmissionRequest request) {
        if (!request.subresource().equals("status")) {
            return Optional.of("may only update PVC status");
        }
        var after = withoutExpansion(request.object().orElseThrow());
        var before = withoutExpansion(request.before().orElseThrow());
        var changed =
                List.of("metadata", "spec", "status").stream()
                        .filter(part -> !Fields.same(after.path(part), before.path(part)))
                        .toList();
        return violation(
                !changed.isEmpty(),
                "node \""
                        + node
                        + "\" is not allowed to update fields other than status.quantity and status.conditions: "
                        + String.join(", ", changed)
                        + " changed");
    }

    private static ObjectNode withoutExpansion(ObjectNode claim) {
        var rest = claim.deepCopy();
        Fields.child(rest, "metadata").remove(List.of("resourceVersion", "managedFields"));
        Fields.child(rest, "status").remove(EXPANSION_FIELDS);
        return rest;
    }

    private static Optional<String> namedAfter(String node, AdmissionRequest request, String kind) {
        return violation(
                !request.name().equals(node),
                "can only access " + kind + " with the same name as the requesting node");
    }

    /** A slice's node cannot change, so the authorizer's check covers updates. */
    private static Optional<String> resourceSlice(String node, AdmissionRequest request) {
        boolean delete = request.operation() == DELETE;
        if (!delete && request.operation() != CREATE) {
            return Optional.empty();
        }
        var slice = (delete ? request.before() : request.object()).orElseThrow();
        return violation(
                !Fields.text(slice, "spec", "nodeName").equals(node),
                "can only "
                        + (delete ? "delete" : "create")
                        + " ResourceSlice with the same NodeName as the requesting node");
    }

    private static Optional<String> signingRequest(String node, AdmissionRequest request) {
        if (request.operation() != CREATE) {
            return Optional.empty();
        }
        var spec = request.object().orElseThrow().path("spec");
        if (!KUBELET_SIGNERS.contains(Fields.text(spec, "signerName"))) {
            return Optional.empty();
        }
        String user = NodeIdentity.USER_PREFIX + node;
        try {
            var parsed =
                    CertificateRequest.parse(
                            Base64.getDecoder().decode(Fields.text(spec, "request")));
            return violation(
                    !parsed.commonName().equals(user),
                    "can only create a node CSR with CN=" + user);
        } catch (IllegalArgumentException e) {
            return Optional.of("unable to parse csr: " + e.getMessage());
        }
    }

    static Optional<String> violation(boolean violated, String message) {
        return violated ? Optional.of(message) : Optional.empty();
    }
}
