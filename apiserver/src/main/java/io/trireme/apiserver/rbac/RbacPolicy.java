package io.trireme.apiserver.rbac;

import io.trireme.apiserver.User;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * All roles and bindings, indexed by subject and namespace. One thread at a time changes them, at a
 * cost that depends only on the changed objects. Any thread decides, and sees each object as it was
 * either before or after its change.
 */
public final class RbacPolicy {
    private static final String SERVICE_ACCOUNT_PREFIX = "system:serviceaccount:";

    /** The order of evaluation: ClusterRoleBindings first, then by name. */
    private static final Comparator<Grant> ORDER =
            Comparator.comparing(Grant::namespace)
                    .thenComparing(Grant::name)
                    .thenComparingInt(Grant::place);

    /**
     * A subject of a binding.
     *
     * @param namespace empty for a ClusterRoleBinding
     * @param place among the binding's subjects
     * @param subject as messages show it
     */
    private record Grant(String namespace, String name, int place, RoleRef role, String subject) {
        String describe() {
            String binding =
                    namespace.isEmpty()
                            ? "ClusterRoleBinding \"" + name + "\""
                            : "RoleBinding \"" + name + "/" + namespace + "\"";
            return binding + " of " + role.kind + " \"" + role.name + "\" to " + subject;
        }
    }

    private record RoleRef(String kind, String name) {}

    /** The rules that apply to a user, and an error that names any missing roles. */
    public record Rules(List<PolicyRule> rules, String error) {}

    /** A user or group in a namespace, which is empty for ClusterRoleBindings. */
    private record Holder(String subject, String namespace) {}

    private final ClusterRoles clusterRoles = new ClusterRoles();
    private final Map<String, List<PolicyRule>> roles = new ConcurrentHashMap<>();

    /** Each holder's grants, by the name of their binding. */
    private final Map<Holder, Map<String, Grant>> grants = new ConcurrentHashMap<>();

    /** By the path of a binding. Only the changing thread uses it. */
    private final Map<String, Set<Holder>> holders = new HashMap<>();

    /** Raised by the index after each change. */
    private volatile long version;

    public RbacPolicy(
            List<ObjectNode> clusterRoles,
            List<ObjectNode> roles,
            List<ObjectNode> clusterRoleBindings,
            List<ObjectNode> roleBindings) {
        updateClusterRoles(byPath(clusterRoles));
        updateRoles(byPath(roles));
        updateBindings(byPath(clusterRoleBindings));
        updateBindings(byPath(roleBindings));
    }

    static Map<String, Optional<ObjectNode>> byPath(List<ObjectNode> objects) {
        var byPath = new TreeMap<String, Optional<ObjectNode>>();
        for (var object : objects) {
            String namespace = object.at("/metadata/namespace").asString("");
            String name = object.at("/metadata/name").asString("");
            byPath.put(namespace.isEmpty() ? name : namespace + "/" + name, Optional.of(object));
        }
        return byPath;
    }

    static List<PolicyRule> rulesOf(JsonNode role) {
        return role.path("rules").valueStream().map(PolicyRule::of).toList();
    }

    /**
     * @param changes by name; empty for a deleted object
     */
    void updateClusterRoles(Map<String, Optional<ObjectNode>> changes) {
        clusterRoles.update(changes);
    }

    /**
     * @param changes by {@code namespace/name}; empty for a deleted object
     */
    void updateRoles(Map<String, Optional<ObjectNode>> changes) {
        changes.forEach((path, role) ->
                roles.compute(path, (_, _) -> role.map(RbacPolicy::rulesOf).orElse(null)));
    }

    /**
     * @param changes by {@code namespace/name}, or by the name of a ClusterRoleBinding; empty for a
     *     deleted object
     */
    void updateBindings(Map<String, Optional<ObjectNode>> changes) {
        changes.forEach(this::updateBinding);
    }

    /** Adds before it removes, so that a subject who stays is never denied in between. */
    private void updateBinding(String path, Optional<ObjectNode> binding) {
        String name = path.substring(path.indexOf('/') + 1);
        var given = binding.map(RbacPolicy::grantsOf).orElse(Map.of());
        given.forEach((holder, grant) ->
                grants.computeIfAbsent(holder, _ -> new ConcurrentHashMap<>(2)).put(name, grant));
        for (var holder : holders.getOrDefault(path, Set.of())) {
            if (!given.containsKey(holder)) {
                grants.get(holder).remove(name);
                grants.remove(holder, Map.of());
            }
        }
        holders.compute(path, (_, _) -> given.isEmpty() ? null : Set.copyOf(given.keySet()));
    }

    private static Map<Holder, Grant> grantsOf(JsonNode binding) {
        var ref = binding.path("roleRef");
        var role = new RoleRef(ref.path("kind").asString(""), ref.path("name").asString(""));
        String namespace = binding.at("/metadata/namespace").asString("");
        String bindingName = binding.at("/metadata/name").asString("");
        var given = new HashMap<Holder, Grant>();
        for (var subject : binding.path("subjects")) {
            String kind = subject.path("kind").asString("");
            String name = subject.path("name").asString("");
            String home = subject.path("namespace").asString(namespace);
            String shown = kind.equals("ServiceAccount") ? name + "/" + home : name;
            String key =
                    switch (kind) {
                        case "User" -> userKey(name);
                        case "Group" -> groupKey(name);
                        case "ServiceAccount" ->
                                userKey(SERVICE_ACCOUNT_PREFIX + home + ":" + name);
                        case String _ -> "";
                    };
            given.putIfAbsent(
                    new Holder(key, namespace),
                    new Grant(
                            namespace,
                            bindingName,
                            given.size(),
                            role,
                            kind + " \"" + shown + "\""));
        }
        return given;
    }

    private static String userKey(String name) {
        return "user " + name;
    }

    private static String groupKey(String name) {
        return "group " + name;
    }

    /** Allows the request if any rule does. Otherwise the reason names any missing roles. */
    public Decision decide(Attributes request) {
        var errors = new ArrayList<String>();
        for (var grant : grantsOf(request.user(), request.namespace())) {
            var rules = rulesOf(grant, errors);
            if (rules.stream().anyMatch(rule -> rule.allows(request))) {
                return new Decision(true, "RBAC: allowed by " + grant.describe());
            }
        }
        return new Decision(false, errors.isEmpty() ? "" : "RBAC: " + joined(errors));
    }

    /**
     * Every rule that applies to a user in a namespace.
     *
     * @param namespace empty: cluster-wide rules only
     */
    Rules rulesFor(User user, String namespace) {
        var errors = new ArrayList<String>();
        var rules = new ArrayList<PolicyRule>();
        for (var grant : grantsOf(user, namespace)) {
            rules.addAll(rulesOf(grant, errors));
        }
        return new Rules(List.copyOf(rules), joined(errors));
    }

    /** The rules of a role, if it exists. */
    Optional<List<PolicyRule>> findRules(String roleKind, String namespace, String name) {
        return roleKind.equals("ClusterRole")
                ? clusterRoles.findRules(name)
                : Optional.ofNullable(roles.get(namespace + "/" + name));
    }

    private Collection<Grant> grantsOf(User user, String namespace) {
        var found = new TreeSet<>(ORDER);
        collect(userKey(user.name()), namespace, found);
        user.groups().forEach(group -> collect(groupKey(group), namespace, found));
        return found;
    }

    private void collect(String subject, String namespace, Set<Grant> into) {
        into.addAll(grants.getOrDefault(new Holder(subject, ""), Map.of()).values());
        if (!namespace.isEmpty()) {
            into.addAll(grants.getOrDefault(new Holder(subject, namespace), Map.of()).values());
        }
    }

    private List<PolicyRule> rulesOf(Grant grant, List<String> errors) {
        return findRules(grant.role.kind, grant.namespace, grant.role.name)
                .orElseGet(() -> {
                    String resource =
                            grant.role.kind.equals("ClusterRole") ? "clusterrole" : "role";
                    errors.add(
                            resource
                                    + ".rbac.authorization.k8s.io \""
                                    + grant.role.name
                                    + "\" not found");
                    return List.of();
                });
    }

    /** Formats errors like a Kubernetes aggregate error. */
    static String joined(List<String> errors) {
        var distinct = errors.stream().distinct().toList();
        String all = String.join(", ", distinct);
        return distinct.size() > 1 ? "[" + all + "]" : all;
    }

    long version() {
        return version;
    }

    void setVersion(long next) {
        version = next;
    }
}
