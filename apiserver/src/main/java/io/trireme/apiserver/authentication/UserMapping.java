package io.trireme.apiserver.authentication;

import io.trireme.api.cel.ClaimExpression;
import io.trireme.api.codec.ConfigNode;
import io.trireme.api.names.Names;
import io.trireme.apiserver.User;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The claim mappings and validation rules of one JWT authenticator. Pure. */
record UserMapping(
        ClaimMapping username,
        ClaimMapping groups,
        ClaimMapping uid,
        SortedMap<String, ClaimMapping> extra,
        List<ValidationRule> claimRules,
        List<ValidationRule> userRules) {
    private static final String CREDENTIAL_ID = "authentication.kubernetes.io/credential-id";
    private static final String EMAIL_VERIFIED = "email_verified";

    /** Reads an item of the list {@code jwt}. */
    static UserMapping parse(ConfigNode jwt) {
        var mappings = jwt.field("claimMappings");
        mappings.allowOnly("username", "groups", "uid", "extra");
        var username = mappings.field("username");
        var mapping =
                new UserMapping(
                        ClaimMapping.parsePrefixed(username, "username"),
                        ClaimMapping.parsePrefixed(mappings.field("groups"), "groups"),
                        ClaimMapping.parse(mappings.field("uid"), "uid"),
                        parseExtra(mappings.field("extra")),
                        jwt.field("claimValidationRules").items().stream()
                                .map(ValidationRule::parseClaimRule)
                                .toList(),
                        jwt.field("userValidationRules").items().stream()
                                .map(ValidationRule::parseUserRule)
                                .toList());
        if (!mapping.username.isSet()) {
            throw username.error("Required value: claim or expression is required");
        }
        if (mapping.username.expressionUses("email") && !mapping.usesEmailVerified()) {
            throw username.field("expression")
                    .invalid(
                            "claims.email_verified must be used in"
                                    + " claimMappings.username.expression or"
                                    + " claimMappings.extra[*].valueExpression or"
                                    + " claimValidationRules[*].expression when claims.email is"
                                    + " used in claimMappings.username.expression");
        }
        return mapping;
    }

    private boolean usesEmailVerified() {
        return username.expressionUses(EMAIL_VERIFIED)
                || extra.values().stream().anyMatch(one -> one.expressionUses(EMAIL_VERIFIED))
                || claimRules.stream()
                        .anyMatch(rule ->
                                rule instanceof ValidationRule.Condition condition
                                        && condition.expression().usesClaim(EMAIL_VERIFIED));
    }

    private static SortedMap<String, ClaimMapping> parseExtra(ConfigNode list) {
        var extra = new TreeMap<String, ClaimMapping>();
        for (var item : list.items()) {
            item.allowOnly("key", "valueExpression");
            var value =
                    ClaimMapping.compile(item.field("valueExpression"), ClaimExpression::mapping);
            var mapping = new ClaimMapping("extra", "", "", Optional.of(value));
            if (extra.put(extraKey(item.field("key")), mapping) != null) {
                throw item.field("key").duplicate();
            }
        }
        return extra;
    }

    private static String extraKey(ConfigNode node) {
        String key = node.requireText();
        if (!key.equals(key.toLowerCase(Locale.ROOT))) {
            throw node.invalid("must be lowercase");
        }
        String[] parts = key.split("/", 2);
        if (parts.length < 2
                || !Names.dns1123Subdomain(parts[0]).isEmpty()
                || !parts[1].matches("[a-z0-9/\\-._~%!$&'()*+,;=:]+")) {
            throw node.invalid("must be a domain-prefixed path (such as \"acme.io/foo\")");
        }
        if (parts[0].matches("(.*\\.)?(k8s|kubernetes)\\.io")) {
            throw node.invalid(
                    "k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use");
        }
        return key;
    }

    /** The user of verified claims. */
    User map(JsonNode claims) throws InvalidTokenException {
        var user =
                new User(name(claims), uid.string(claims), groups.strings(claims), extra(claims));
        for (var rule : claimRules) {
            rule.check(claims);
        }
        for (var rule : userRules) {
            rule.check(json(user));
        }
        return user;
    }

    private String name(JsonNode claims) throws InvalidTokenException {
        String name = username.string(claims);
        if (name.isEmpty()) {
            throw new InvalidTokenException("oidc: empty username is not allowed");
        }
        var verified = claims.path(EMAIL_VERIFIED);
        if (username.claim().equals("email")
                && !verified.isMissingNode()
                && !(verified.isBoolean() && verified.booleanValue())) {
            throw new InvalidTokenException("oidc: email not verified");
        }
        return username.prefix() + name;
    }

    private SortedMap<String, List<String>> extra(JsonNode claims) throws InvalidTokenException {
        var values = new TreeMap<String, List<String>>();
        if (claims.path("jti").isString() && !claims.get("jti").stringValue().isEmpty()) {
            values.put(CREDENTIAL_ID, List.of("JTI=" + claims.get("jti").stringValue()));
        }
        for (var mapping : extra.entrySet()) {
            values.put(mapping.getKey(), mapping.getValue().strings(claims));
        }
        values.values().removeIf(List::isEmpty);
        return values;
    }

    private static JsonNode json(User user) {
        var json = JsonNodeFactory.instance.objectNode();
        json.put("username", user.name()).put("uid", user.uid());
        user.groups().forEach(json.putArray("groups")::add);
        var extra = json.putObject("extra");
        user.extra().forEach((key, values) -> values.forEach(extra.putArray(key)::add));
        return json;
    }
}
