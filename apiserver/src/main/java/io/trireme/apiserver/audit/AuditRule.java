package io.trireme.apiserver.audit;

import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;

import java.util.Collections;
import java.util.List;
import java.util.Set;

/** One rule of a policy. An empty list matches everything. */
record AuditRule(
        Detail detail,
        List<String> users,
        List<String> userGroups,
        List<String> verbs,
        List<Resources> resources,
        List<String> namespaces,
        List<String> nonResourceUrls) {

    /** The level and the omissions for the requests that a rule matches. */
    record Detail(AuditLevel level, Set<AuditStage> omitStages, boolean omitManagedFields) {
        static final Detail NONE = new Detail(AuditLevel.NONE, Set.of(), false);
    }

    /** Resources of one API group. */
    record Resources(String group, List<String> patterns, List<String> names) {
        boolean matches(RequestInfo request) {
            if (!(group.equals(request.group()) || group.equals("*"))
                    || !allows(names, request.name())) {
                return false;
            }
            for (String pattern : patterns) {
                if (matches(pattern, request.resource(), request.subresource())) {
                    return true;
                }
            }
            return patterns.isEmpty();
        }

        /** {@code pods/*} also matches {@code pods} itself, as in Kubernetes. */
        private static boolean matches(String pattern, String resource, String subresource) {
            int slash = pattern.indexOf('/');
            if (slash < 0) {
                return pattern.equals("*") || (pattern.equals(resource) && subresource.isEmpty());
            }
            boolean sameResource = slash == resource.length() && pattern.startsWith(resource);
            boolean sameSubresource =
                    !subresource.isEmpty()
                            && pattern.length() - slash - 1 == subresource.length()
                            && pattern.endsWith(subresource);
            return (sameResource && (sameSubresource || pattern.endsWith("/*")))
                    || (sameSubresource && pattern.startsWith("*/"));
        }
    }

    boolean matches(RequestInfo request, User user) {
        return allows(verbs, request.verb())
                && allows(users, user.name())
                && (userGroups.isEmpty() || !Collections.disjoint(userGroups, user.groups()))
                && matchesTarget(request);
    }

    private boolean matchesTarget(RequestInfo request) {
        if (!namespaces.isEmpty() || !resources.isEmpty()) {
            return request.resourceRequest()
                    && allows(namespaces, request.namespace())
                    && matchesResource(request);
        }
        return nonResourceUrls.isEmpty()
                || (!request.resourceRequest()
                        && nonResourceUrls.stream().anyMatch(url -> matchesPath(url, request)));
    }

    private boolean matchesResource(RequestInfo request) {
        for (var group : resources) {
            if (group.matches(request)) {
                return true;
            }
        }
        return resources.isEmpty();
    }

    private static boolean matchesPath(String pattern, RequestInfo request) {
        return pattern.endsWith("*")
                ? request.path().startsWith(pattern.substring(0, pattern.length() - 1))
                : request.path().equals(pattern);
    }

    private static boolean allows(List<String> values, String value) {
        return values.isEmpty() || values.contains(value);
    }
}
