package io.trireme.apiserver.flowcontrol;

import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A parsed FlowSchema.
 *
 * @param uid empty for a default that is not stored
 * @param distinguisher ByUser, ByNamespace, or empty if all requests form one flow
 */
record FlowSchema(
        String name,
        String uid,
        long precedence,
        String level,
        String distinguisher,
        List<Rule> rules) {
    private static final String ANY = "*";

    static FlowSchema of(JsonNode object) {
        var spec = object.path("spec");
        return new FlowSchema(
                Fields.text(object, "metadata", "name"),
                Fields.text(object, "metadata", "uid"),
                Fields.number(spec, "matchingPrecedence"),
                Fields.text(spec, "priorityLevelConfiguration", "name"),
                Fields.text(spec, "distinguisherMethod", "type"),
                Fields.objects(spec, "rules").stream().map(Rule::of).toList());
    }

    boolean matches(RequestInfo info, User user) {
        for (var rule : rules) {
            if (any(rule.subjects, user) && any(rule.requests, info)) {
                return true;
            }
        }
        return false;
    }

    /** The flow of a request, unique within this schema. */
    String flow(RequestInfo info, User user) {
        return switch (distinguisher) {
            case "ByUser" -> user.name();
            case "ByNamespace" -> info.namespace();
            case String _ -> "";
        };
    }

    /** A rule matches if one of its subjects and one of its request patterns do. */
    record Rule(List<Predicate<User>> subjects, List<Predicate<RequestInfo>> requests) {
        static Rule of(JsonNode rule) {
            return new Rule(
                    Fields.objects(rule, "subjects").stream().map(FlowSchema::subject).toList(),
                    Stream.concat(
                                    Fields.objects(rule, "resourceRules").stream()
                                            .map(FlowSchema::resourceRule),
                                    Fields.objects(rule, "nonResourceRules").stream()
                                            .map(FlowSchema::nonResourceRule))
                            .toList());
        }
    }

    private static Predicate<User> subject(JsonNode subject) {
        return switch (Fields.text(subject, "kind")) {
            case "User" -> {
                String name = Fields.text(subject, "user", "name");
                yield user -> name.equals(ANY) || name.equals(user.name());
            }
            case "Group" -> {
                String name = Fields.text(subject, "group", "name");
                yield user -> name.equals(ANY) || user.in(name);
            }
            case "ServiceAccount" -> serviceAccount(subject.path("serviceAccount"));
            case String _ -> _ -> false;
        };
    }

    private static Predicate<User> serviceAccount(JsonNode account) {
        String prefix = "system:serviceaccount:" + Fields.text(account, "namespace") + ":";
        String name = Fields.text(account, "name");
        String userName = prefix + name;
        return name.equals(ANY)
                ? user -> user.name().startsWith(prefix)
                : user -> user.name().equals(userName);
    }

    private static Predicate<RequestInfo> resourceRule(JsonNode rule) {
        var verbs = oneOf(rule, "verbs");
        var groups = oneOf(rule, "apiGroups");
        var resources = oneOf(rule, "resources");
        var namespaces = oneOf(rule, "namespaces");
        boolean clusterScope = Fields.flag(rule, "clusterScope");
        return info ->
                info.resourceRequest()
                        && verbs.test(info.verb())
                        && groups.test(info.group())
                        && resources.test(
                                info.subresource().isEmpty()
                                        ? info.resource()
                                        : info.resource() + "/" + info.subresource())
                        && (info.namespace().isEmpty()
                                ? clusterScope
                                : namespaces.test(info.namespace()));
    }

    private static Predicate<RequestInfo> nonResourceRule(JsonNode rule) {
        var verbs = oneOf(rule, "verbs");
        var urls = Fields.strings(rule, "nonResourceURLs").stream().map(FlowSchema::url).toList();
        return info -> !info.resourceRequest() && verbs.test(info.verb()) && any(urls, info.path());
    }

    /** Both {@code /healthz} and {@code /healthz/*} match the paths below, as in Kubernetes. */
    private static Predicate<String> url(String pattern) {
        String stem = pattern.endsWith(ANY) ? pattern.substring(0, pattern.length() - 1) : pattern;
        String prefix = stem.endsWith("/") ? stem : stem + "/";
        return path -> pattern.equals(ANY) || path.equals(pattern) || path.startsWith(prefix);
    }

    private static Predicate<String> oneOf(JsonNode rule, String field) {
        var values = Fields.strings(rule, field);
        return values.contains(ANY) ? _ -> true : values::contains;
    }

    private static <T> boolean any(List<Predicate<T>> patterns, T value) {
        for (var pattern : patterns) {
            if (pattern.test(value)) {
                return true;
            }
        }
        return false;
    }
}
