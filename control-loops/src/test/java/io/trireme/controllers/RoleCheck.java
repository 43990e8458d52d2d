package io.trireme.controllers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.client.ApiCall;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** Records the calls of controllers that the API server's bootstrap roles would reject with 403. */
final class RoleCheck {
    private static final String ACCOUNT_PREFIX = "system:serviceaccount:kube-system:";
    private static final JsonNode POLICY =
            JsonMapper.shared()
                    .readTree(
                            Path.of(
                                    "../apiserver/src/main/resources/io/trireme/apiserver/server/rbac-bootstrap.json"));

    private final Set<String> forbidden = new ConcurrentSkipListSet<>();

    private record Request(
            String verb, String group, String namespace, String resource, String name) {
        boolean allowedBy(JsonNode rule) {
            String anyParent = resource.replaceFirst("^[^/]*/", "*/");
            return has(rule, "verbs", verb)
                    && has(rule, "apiGroups", group)
                    && (has(rule, "resources", resource) || has(rule, "resources", anyParent))
                    && (!rule.has("resourceNames") || has(rule, "resourceNames", name));
        }
    }

    void record(ApiCall call) {
        String user = call.headers().get("impersonate-user");
        String agent = call.headers().getOrDefault("user-agent", "");
        if (user == null && !agent.equals("kube-controller-manager")) {
            return;
        }
        String subject =
                user == null
                        ? "User system:kube-controller-manager"
                        : "ServiceAccount kube-system/" + user.substring(ACCOUNT_PREFIX.length());
        var path = Arrays.asList(call.pathAndQuery().replaceFirst("\\?.*", "").split("/", -1));
        boolean core = path.get(1).equals("api");
        int start = core ? 3 : 4;
        if (path.size() <= start) {
            return; // Discovery is open to every user.
        }
        var request = request(call, core ? "" : path.get(2), path.subList(start, path.size()));
        if (!allows(subject, request)) {
            forbidden.add(subject + ": " + request.verb() + " " + request.resource());
        }
    }

    void assertAllAllowed() {
        assertEquals(Set.of(), forbidden, "calls that rbac-bootstrap.json does not allow");
    }

    private static Request request(ApiCall call, String group, List<String> path) {
        boolean namespaced =
                path.size() > 2
                        && path.getFirst().equals("namespaces")
                        && !Set.of("status", "finalize").contains(path.get(2));
        var parts = namespaced ? path.subList(2, path.size()) : path;
        String name = parts.size() > 1 ? parts.get(1) : "";
        String read = call.pathAndQuery().contains("watch=") ? "watch" : "list";
        String verb =
                switch (call.method()) {
                    case "GET" -> name.isEmpty() ? read : "get";
                    case "POST" -> "create";
                    case "PUT" -> "update";
                    case "PATCH" -> "patch";
                    default -> name.isEmpty() ? "deletecollection" : "delete";
                };
        String resource = parts.getFirst() + (parts.size() > 2 ? "/" + parts.get(2) : "");
        return new Request(verb, group, namespaced ? path.get(1) : "", resource, name);
    }

    private static boolean allows(String subject, Request request) {
        return allows(subject, request, "clusterRoleBindings", "clusterRoles", "")
                || allows(subject, request, "roleBindings", "roles", request.namespace());
    }

    private static boolean allows(
            String subject, Request request, String bindings, String roles, String namespace) {
        var bound =
                POLICY.path(bindings)
                        .valueStream()
                        .filter(one -> one.path("namespace").asString("").equals(namespace))
                        .filter(one -> has(one, "subjects", subject))
                        .map(one -> one.path("role"))
                        .toList();
        return POLICY.path(roles)
                .valueStream()
                .filter(role -> role.path("namespace").asString("").equals(namespace))
                .filter(role -> bound.contains(role.path("name")))
                .flatMap(role -> role.path("rules").valueStream())
                .anyMatch(request::allowedBy);
    }

    private static boolean has(JsonNode object, String list, String value) {
        return object.path(list)
                .valueStream()
                .map(JsonNode::asString)
                .anyMatch(one -> one.equals("*") || one.equals(value));
    }
}
