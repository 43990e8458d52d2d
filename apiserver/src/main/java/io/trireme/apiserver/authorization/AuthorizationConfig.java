package io.trireme.apiserver.authorization;

import io.trireme.api.cel.AccessConditions;
import io.trireme.api.codec.ConfigNode;
import io.trireme.api.names.Names;
import io.trireme.api.text.Durations;
import io.trireme.apiserver.rbac.Authorizer.Link;
import io.trireme.apiserver.rbac.Decision;
import io.trireme.apiserver.upstream.KubeconfigWebhook;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.LongSupplier;

/** The order of the authorizers, as kube-apiserver's AuthorizationConfiguration gives it. */
public record AuthorizationConfig(List<Entry> authorizers) {
    public static final AuthorizationConfig DEFAULT =
            new AuthorizationConfig(List.of(BuiltIn.NODE, BuiltIn.RBAC));

    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(30);
    private static final Duration TTL_MAX = Duration.ofDays(365);
    private static final int CONDITIONS_MAX = 64;

    /** One authorizer. */
    public sealed interface Entry {}

    /** An authorizer without settings. */
    public enum BuiltIn implements Entry {
        NODE,
        RBAC,
        ALWAYS_ALLOW,
        ALWAYS_DENY
    }

    /**
     * A webhook that answers SubjectAccessReviews.
     *
     * @param version of the reviews that it gets
     * @param authorizedTtl how long an allowing response is reused; zero for not at all
     * @param unauthorizedTtl the same for other responses
     * @param onFailure the decision when it cannot be asked
     */
    public record Webhook(
            KubeconfigWebhook client,
            String version,
            Duration timeout,
            Duration authorizedTtl,
            Duration unauthorizedTtl,
            Decision onFailure,
            AccessConditions conditions)
            implements Entry {}

    public AuthorizationConfig {
        authorizers = List.copyOf(authorizers);
    }

    /** The links of the chain, in order. */
    public List<Link> links(NodeGraph graph, Link rbac, LongSupplier nanoTime) {
        return authorizers.stream()
                .<Link>map(entry ->
                        switch (entry) {
                            case BuiltIn.NODE -> new NodeAuthorizer(graph);
                            case BuiltIn.RBAC -> rbac;
                            case BuiltIn.ALWAYS_ALLOW -> _ -> Decision.ALLOW;
                            case BuiltIn.ALWAYS_DENY ->
                                    _ -> Decision.noOpinion("Everything is forbidden.");
                            case Webhook webhook -> new WebhookAuthorizer(webhook, nanoTime);
                        })
                .toList();
    }

    /**
     * Parses the file, and reads the kubeconfig of each webhook.
     *
     * @throws IllegalArgumentException with the path of the field that is wrong
     */
    public static AuthorizationConfig parse(byte[] file) {
        String group = "apiserver.config.k8s.io/";
        var root =
                ConfigNode.parse(
                        file,
                        "AuthorizationConfiguration",
                        group + "v1",
                        group + "v1beta1",
                        group + "v1alpha1");
        root.allowOnly("apiVersion", "kind", "authorizers");
        var names = new HashSet<String>();
        var entries = new ArrayList<Entry>();
        for (var item : root.field("authorizers").items()) {
            item.allowOnly("type", "name", "webhook");
            var name = item.field("name");
            if (!Names.dns1123Subdomain(name.requireText()).isEmpty()) {
                throw name.invalid("authorizer name is invalid: must be a lowercase DNS subdomain");
            }
            if (!names.add(name.text())) {
                throw name.error("Duplicate value: \"" + name.text() + "\"");
            }
            var entry = entry(item);
            if (entries.contains(entry)) {
                throw item.field("type")
                        .error("Duplicate value: \"" + item.field("type").text() + "\"");
            }
            entries.add(entry);
        }
        if (!entries.contains(BuiltIn.RBAC)) {
            throw root.field("authorizers")
                    .error("must include RBAC, which the built-in controllers depend on");
        }
        return new AuthorizationConfig(entries);
    }

    private static Entry entry(ConfigNode item) {
        String type =
                item.field("type")
                        .oneOf(List.of("AlwaysAllow", "AlwaysDeny", "Node", "RBAC", "Webhook"));
        var webhook = item.field("webhook");
        if (webhook.isSet() != type.equals("Webhook")) {
            throw webhook.isSet()
                    ? webhook.invalid("may only be specified when type=Webhook")
                    : webhook.error("Required value: required when type=Webhook");
        }
        return switch (type) {
            case "AlwaysAllow" -> BuiltIn.ALWAYS_ALLOW;
            case "AlwaysDeny" -> BuiltIn.ALWAYS_DENY;
            case "Node" -> BuiltIn.NODE;
            case "RBAC" -> BuiltIn.RBAC;
            case String _ -> webhook(webhook);
        };
    }

    private static Webhook webhook(ConfigNode webhook) {
        webhook.allowOnly(
                "timeout",
                "authorizedTTL",
                "cacheAuthorizedRequests",
                "unauthorizedTTL",
                "cacheUnauthorizedRequests",
                "subjectAccessReviewVersion",
                "matchConditionSubjectAccessReviewVersion",
                "failurePolicy",
                "connectionInfo",
                "matchConditions");
        var timeout = duration(webhook.field("timeout"));
        if (!timeout.isPositive() || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw webhook.field("timeout").invalid("must be > 0s and <= 30s");
        }
        boolean deny =
                webhook.field("failurePolicy").oneOf(List.of("NoOpinion", "Deny")).equals("Deny");
        return new Webhook(
                client(webhook.field("connectionInfo")),
                webhook.field("subjectAccessReviewVersion").oneOf(List.of("v1", "v1beta1")),
                timeout,
                ttl(
                        webhook.field("authorizedTTL"),
                        webhook.field("cacheAuthorizedRequests"),
                        Duration.ofMinutes(5)),
                ttl(
                        webhook.field("unauthorizedTTL"),
                        webhook.field("cacheUnauthorizedRequests"),
                        Duration.ofSeconds(30)),
                deny ? Decision.deny("") : Decision.NO_OPINION,
                conditions(webhook));
    }

    /** As in Kubernetes, zero means the default; only the flag turns a cache off. */
    private static Duration ttl(ConfigNode field, ConfigNode enabled, Duration preset) {
        var ttl = field.isSet() ? duration(field) : Duration.ZERO;
        if (ttl.isNegative() || ttl.compareTo(TTL_MAX) > 0) {
            throw field.invalid("must be > 0s and <= 8760h");
        }
        if (!enabled.flag(true)) {
            return Duration.ZERO;
        }
        return ttl.isZero() ? preset : ttl;
    }

    private static Duration duration(ConfigNode field) {
        return Durations.parse(field.requireText())
                .orElseThrow(() -> field.invalid("must be a duration such as 3s or 5m"));
    }

    private static KubeconfigWebhook client(ConfigNode connection) {
        connection.allowOnly("type", "kubeConfigFile");
        var _ = connection.field("type").oneOf(List.of("KubeConfigFile"));
        var file = connection.field("kubeConfigFile");
        var path = Path.of(file.requireText());
        if (!path.isAbsolute()) {
            throw file.invalid("must be an absolute path");
        }
        try {
            return KubeconfigWebhook.read(path);
        } catch (IOException e) {
            throw file.invalid("error loading file: " + e.getMessage());
        }
    }

    private static AccessConditions conditions(ConfigNode webhook) {
        var items = webhook.field("matchConditions").items();
        var version = webhook.field("matchConditionSubjectAccessReviewVersion");
        if (version.isSet() || !items.isEmpty()) {
            var _ = version.oneOf(List.of("v1"));
        }
        if (items.size() > CONDITIONS_MAX) {
            throw webhook.field("matchConditions")
                    .error("Too many: must have at most " + CONDITIONS_MAX + " items");
        }
        var conditions = AccessConditions.NONE;
        for (var item : items) {
            item.allowOnly("expression");
            String expression = item.field("expression").requireText();
            try {
                conditions = conditions.and(expression);
            } catch (IllegalArgumentException e) {
                throw item.field("expression").invalid(e.getMessage());
            }
        }
        return conditions;
    }
}
