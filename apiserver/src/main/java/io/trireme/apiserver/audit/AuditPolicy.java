package io.trireme.apiserver.audit;

import io.trireme.api.codec.ConfigNode;
import io.trireme.api.names.Names;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;

/** An {@code audit.k8s.io/v1} Policy. The first rule that matches a request applies. */
record AuditPolicy(List<AuditRule> rules) {
    static AuditPolicy defaults() {
        try (var in = AuditPolicy.class.getResourceAsStream("default-policy.yaml")) {
            return parse(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * @throws IllegalArgumentException the policy is invalid; the message names the field
     */
    static AuditPolicy parse(byte[] file) {
        var root = ConfigNode.parse(file, "Policy", "audit.k8s.io/v1");
        root.allowOnly(
                "apiVersion", "kind", "metadata", "rules", "omitStages", "omitManagedFields");
        var rules = root.field("rules").items().stream().map(rule -> rule(rule, root)).toList();
        if (rules.isEmpty()) {
            throw root.field("rules").error("Required value: a policy needs at least one rule");
        }
        return new AuditPolicy(rules);
    }

    AuditRule.Detail evaluate(RequestInfo request, User user) {
        for (var rule : rules) {
            if (rule.matches(request, user)) {
                return rule.detail();
            }
        }
        return AuditRule.Detail.NONE;
    }

    private static AuditRule rule(ConfigNode node, ConfigNode policy) {
        node.allowOnly(
                "level",
                "users",
                "userGroups",
                "verbs",
                "resources",
                "namespaces",
                "nonResourceURLs",
                "omitStages",
                "omitManagedFields");
        var urls = node.field("nonResourceURLs");
        var rule =
                new AuditRule(
                        detail(node, policy),
                        node.field("users").texts(),
                        node.field("userGroups").texts(),
                        node.field("verbs").texts(),
                        node.field("resources").items().stream()
                                .map(AuditPolicy::resources)
                                .toList(),
                        node.field("namespaces").texts(),
                        urls.items().stream().map(AuditPolicy::url).toList());
        if (!rule.nonResourceUrls().isEmpty()
                && !(rule.resources().isEmpty() && rule.namespaces().isEmpty())) {
            throw urls.invalid(
                    "rules cannot apply to both regular resources and non-resource URLs");
        }
        return rule;
    }

    private static AuditRule.Detail detail(ConfigNode rule, ConfigNode policy) {
        var omitted = EnumSet.noneOf(AuditStage.class);
        for (var owner : List.of(policy, rule)) {
            for (var stage : owner.field("omitStages").items()) {
                omitted.add(constant(stage, AuditStage.values()));
            }
        }
        return new AuditRule.Detail(
                constant(rule.field("level"), AuditLevel.values()),
                omitted,
                rule.field("omitManagedFields")
                        .flag(policy.field("omitManagedFields").flag(false)));
    }

    private static <T> T constant(ConfigNode node, T[] constants) {
        var names = Arrays.stream(constants).map(String::valueOf).toList();
        return constants[names.indexOf(node.oneOf(names))];
    }

    private static AuditRule.Resources resources(ConfigNode node) {
        node.allowOnly("group", "resources", "resourceNames");
        String group = node.field("group").text();
        if (!group.isEmpty() && !group.equals("*") && !Names.dns1123Subdomain(group).isEmpty()) {
            throw node.field("group").invalid(String.join(",", Names.dns1123Subdomain(group)));
        }
        var patterns = node.field("resources").texts();
        var names = node.field("resourceNames").texts();
        if (!names.isEmpty() && patterns.isEmpty()) {
            throw node.field("resourceNames")
                    .invalid("using resourceNames requires at least one resource");
        }
        return new AuditRule.Resources(group, patterns, names);
    }

    private static String url(ConfigNode node) {
        String url = node.text();
        if (!url.equals("*") && !url.startsWith("/")) {
            throw node.invalid("non-resource URL rules must begin with a '/' character");
        }
        if (url.substring(0, url.length() - 1).contains("*")) {
            throw node.invalid(
                    "non-resource URL wildcards '*' must be the final character of the rule");
        }
        return url;
    }
}
