package io.trireme.apiserver.authorization;

import static io.trireme.apiserver.rbac.Decision.ALLOW;
import static io.trireme.apiserver.rbac.Decision.NO_OPINION;
import static io.trireme.apiserver.rbac.Decision.noOpinion;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.rbac.Decision;
import io.trireme.apiserver.rbac.PolicyRule;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Kubernetes' Node authorizer: a node may read its own Node, its own pods and the objects that they
 * refer to. It never denies, so RBAC can grant more. Writes that it allows for a whole resource are
 * narrowed by the NodeRestriction admission plugin, which sees the object.
 */
public final class NodeAuthorizer implements Authorizer.Link {
    private static final Set<String> READS = Set.of("get", "list", "watch");
    private static final Set<String> UPDATES = Set.of("update", "patch");
    private static final Set<String> SINGLE_OBJECT =
            Set.of("get", "create", "update", "patch", "delete");

    /** The rights of every node on the resources that have no rule of their own below. */
    private static final List<PolicyRule> COMMON_RULES =
            List.of(
                    rule("", "services", "get", "list", "watch"),
                    rule("", "endpoints", "get"),
                    rule("", "events", "create", "update", "patch"),
                    rule("events.k8s.io", "events", "create", "update", "patch"),
                    rule("authentication.k8s.io", "tokenreviews", "create"),
                    rule("authorization.k8s.io", "subjectaccessreviews", "create"),
                    rule("authorization.k8s.io", "localsubjectaccessreviews", "create"),
                    rule(
                            "certificates.k8s.io",
                            "certificatesigningrequests",
                            "create",
                            "get",
                            "list",
                            "watch"),
                    rule("storage.k8s.io", "csidrivers", "get", "list", "watch"),
                    rule("node.k8s.io", "runtimeclasses", "get", "list", "watch"));

    private final NodeGraph graph;

    public NodeAuthorizer(NodeGraph graph) {
        this.graph = graph;
    }

    private static PolicyRule rule(String group, String resource, String... verbs) {
        return new PolicyRule(
                List.of(verbs), List.of(group), List.of(resource), List.of(), List.of());
    }

    @Override
    public Optional<String> reasonRulesIncomplete(User user) {
        return NodeIdentity.findName(user)
                .map(_ -> "node authorizer does not support user rule resolution");
    }

    @Override
    public Decision decide(Attributes request) {
        return NodeIdentity.findName(request.user())
                .map(node -> decide(node, request))
                .orElse(NO_OPINION);
    }

    private Decision decide(String node, Attributes request) {
        if (node.isEmpty()) {
            return noOpinion("unknown node for user \"" + request.user().name() + "\"");
        }
        if (!request.resourceRequest()) {
            return NO_OPINION;
        }
        return switch (request.group() + "/" + request.resource()) {
            case "/secrets", "/configmaps" -> readNamespaced(node, request);
            case "/persistentvolumeclaims" ->
                    request.subresource().equals("status")
                            ? updateStatus(node, request)
                            : get(node, request);
            case "/persistentvolumes",
                    "resource.k8s.io/resourceclaims",
                    "storage.k8s.io/volumeattachments" ->
                    get(node, request);
            case "/serviceaccounts" -> serviceAccount(node, request);
            case "/nodes" -> node(node, request);
            case "/pods" -> pod(node, request);
            case "coordination.k8s.io/leases" -> lease(node, request);
            case "storage.k8s.io/csinodes" -> csiNode(node, request);
            case "resource.k8s.io/resourceslices" -> resourceSlice(node, request);
            case String _ ->
                    allowIf(COMMON_RULES.stream().anyMatch(rule -> rule.allows(request)), "");
        };
    }

    private Decision readNamespaced(String node, Attributes request) {
        if (!READS.contains(request.verb())) {
            return noOpinion("can only read resources of this type");
        }
        if (!request.subresource().isEmpty()) {
            return noOpinion("cannot read subresource");
        }
        return request.namespace().isEmpty()
                ? noOpinion("can only read namespaced object of this type")
                : related(node, request);
    }

    private Decision get(String node, Attributes request) {
        if (!request.verb().equals("get")) {
            return noOpinion("can only get individual resources of this type");
        }
        return request.subresource().isEmpty()
                ? related(node, request)
                : noOpinion("cannot get subresource");
    }

    private Decision updateStatus(String node, Attributes request) {
        return UPDATES.contains(request.verb())
                ? related(node, request)
                : noOpinion("can only get/update/patch this type");
    }

    private Decision serviceAccount(String node, Attributes request) {
        if (request.verb().equals("get") && request.subresource().isEmpty()) {
            return readNamespaced(node, request);
        }
        if (!request.verb().equals("create") || request.name().isEmpty()) {
            return noOpinion("can only create tokens for individual service accounts");
        }
        return request.subresource().equals("token")
                ? related(node, request)
                : noOpinion("can only create token subresource of serviceaccount");
    }

    private static Decision node(String node, Attributes request) {
        String verb = request.verb();
        if (!request.subresource().isEmpty()) {
            return allowIf(request.subresource().equals("status") && UPDATES.contains(verb), "");
        }
        if (!READS.contains(verb)) {
            return allowIf(verb.equals("create") || UPDATES.contains(verb), "");
        }
        String other = request.name().isEmpty() ? "all nodes" : "'" + request.name() + "'";
        return allowIf(
                request.name().equals(node),
                "node '" + node + "' cannot read " + other + ", only its own Node object");
    }

    private Decision pod(String node, Attributes request) {
        return switch (request.subresource() + ":" + request.verb()) {
            case ":get" -> related(node, request);
            case ":list", ":watch" -> {
                if (selects(node, request)) {
                    yield ALLOW;
                }
                yield request.name().isEmpty()
                        ? noOpinion("can only list/watch pods with spec.nodeName field selector")
                        : related(node, request);
            }
            case ":create", ":delete", "status:update", "status:patch", "eviction:create" -> ALLOW;
            case String _ -> NO_OPINION;
        };
    }

    private static Decision lease(String node, Attributes request) {
        if (!SINGLE_OBJECT.contains(request.verb())) {
            return noOpinion("can only get, create, update, patch, or delete a node lease");
        }
        if (!request.namespace().equals("kube-node-lease")) {
            return noOpinion("can only access leases in the \"kube-node-lease\" system namespace");
        }
        return namedAfter(node, request, "node lease");
    }

    private static Decision csiNode(String node, Attributes request) {
        if (!SINGLE_OBJECT.contains(request.verb())) {
            return noOpinion("can only get, create, update, patch, or delete a CSINode");
        }
        return request.subresource().isEmpty()
                ? namedAfter(node, request, "CSINode")
                : noOpinion("cannot authorize CSINode subresources");
    }

    /** A create has its name in the body, which admission checks. */
    private static Decision namedAfter(String node, Attributes request, String kind) {
        return request.verb().equals("create") || request.name().equals(node)
                ? ALLOW
                : noOpinion(
                        "can only access " + kind + " with the same name as the requesting node");
    }

    private Decision resourceSlice(String node, Attributes request) {
        if (!request.subresource().isEmpty()) {
            return noOpinion("cannot authorize ResourceSlice subresources");
        }
        return switch (request.verb()) {
            case "create" -> ALLOW;
            case "get", "update", "patch", "delete" -> related(node, request);
            case "list", "watch", "deletecollection" ->
                    allowIf(
                            selects(node, request),
                            "can only list/watch/deletecollection resourceslices with nodeName field selector");
            case String _ ->
                    noOpinion(
                            "only the following verbs are allowed for a ResourceSlice: get, watch, list, create, update, patch, delete, deletecollection");
        };
    }

    private static boolean selects(String node, Attributes request) {
        return request.selectors().fieldRequirements().stream()
                .anyMatch(one ->
                        one.equal()
                                && one.field().equals("spec.nodeName")
                                && one.value().equals(node));
    }

    /** The node may have learned of its pod from another server, so a miss is checked again. */
    private Decision related(String node, Attributes request) {
        if (request.name().isEmpty()) {
            return noOpinion("No Object name found");
        }
        var resource = new GroupResource(request.group(), request.resource());
        if (graph.connects(node, resource, request.namespace(), request.name())) {
            return ALLOW;
        }
        if (!graph.catchUp()) {
            return NO_OPINION.withError("the node authorizer cannot catch up with the store");
        }
        return allowIf(
                graph.connects(node, resource, request.namespace(), request.name()),
                "no relationship found between node '" + node + "' and this object");
    }

    private static Decision allowIf(boolean allowed, String reasonOtherwise) {
        return allowed ? ALLOW : noOpinion(reasonOtherwise);
    }
}
