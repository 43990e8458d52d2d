package io.trireme.apiserver.authentication;

import io.trireme.api.codec.ConfigNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** The content of an {@code apiserver.config.k8s.io} AuthenticationConfiguration. */
record AuthenticationFile(List<Jwt> jwt, Anonymous anonymous) {
    static final AuthenticationFile EMPTY = new AuthenticationFile(List.of(), Anonymous.EVERYWHERE);

    private static final int AUTHENTICATORS_MAX = 64;

    /** One JWT authenticator. A token needs one of the audiences. */
    record Jwt(Issuer issuer, List<String> audiences, UserMapping mapping) {}

    /**
     * The requests that may come without credentials.
     *
     * @param paths empty for all paths
     */
    record Anonymous(boolean enabled, List<String> paths) {
        static final Anonymous EVERYWHERE = new Anonymous(true, List.of());

        boolean allows(String path) {
            return enabled && (paths.isEmpty() || paths.contains(path));
        }
    }

    /**
     * @param ownIssuers the issuers of service account tokens
     * @throws IllegalArgumentException the file is invalid; the message names the field
     */
    static AuthenticationFile parse(byte[] file, List<String> ownIssuers) {
        var root =
                ConfigNode.parse(
                        file,
                        "AuthenticationConfiguration",
                        "apiserver.config.k8s.io/v1",
                        "apiserver.config.k8s.io/v1beta1",
                        "apiserver.config.k8s.io/v1alpha1");
        root.allowOnly("apiVersion", "kind", "jwt", "anonymous");
        var items = root.field("jwt").items();
        if (items.size() > AUTHENTICATORS_MAX) {
            throw root.field("jwt")
                    .error(
                            "Too many: %d: must have at most %d items"
                                    .formatted(items.size(), AUTHENTICATORS_MAX));
        }
        var authenticators = new ArrayList<Jwt>();
        var urls = new HashSet<String>();
        for (var item : items) {
            item.allowOnly(
                    "issuer", "claimValidationRules", "claimMappings", "userValidationRules");
            var node = item.field("issuer");
            var issuer = Issuer.parse(node);
            if (ownIssuers.contains(issuer.url())) {
                throw node.field("url")
                        .invalid("URL must not overlap with disallowed issuers: " + ownIssuers);
            }
            if (!urls.add(issuer.url())) {
                throw node.field("url").duplicate();
            }
            authenticators.add(new Jwt(issuer, audiences(node), UserMapping.parse(item)));
        }
        return new AuthenticationFile(
                List.copyOf(authenticators), anonymous(root.field("anonymous")));
    }

    private static List<String> audiences(ConfigNode issuer) {
        var list = issuer.field("audiences");
        var audiences = list.items().stream().map(ConfigNode::requireText).toList();
        if (audiences.isEmpty()) {
            throw list.error("Required value: at least one audience is required");
        }
        var policy = issuer.field("audienceMatchPolicy");
        if (!policy.text().equals("MatchAny")) {
            if (audiences.size() > 1) {
                throw policy.invalid("audienceMatchPolicy must be MatchAny for multiple audiences");
            }
            if (!policy.text().isEmpty()) {
                throw policy.invalid(
                        "audienceMatchPolicy must be empty or MatchAny for single audience");
            }
        }
        return audiences;
    }

    private static Anonymous anonymous(ConfigNode node) {
        if (!node.isSet()) {
            return Anonymous.EVERYWHERE;
        }
        node.allowOnly("enabled", "conditions");
        boolean enabled = node.field("enabled").flag(false);
        var paths = new ArrayList<String>();
        for (var condition : node.field("conditions").items()) {
            condition.allowOnly("path");
            paths.add(condition.field("path").requireText());
        }
        if (!enabled && !paths.isEmpty()) {
            throw node.field("conditions")
                    .invalid("enabled should be set to true when conditions are defined");
        }
        return new Anonymous(enabled, List.copyOf(paths));
    }
}
