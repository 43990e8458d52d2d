package io.trireme.api.kinds.core;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Quantities;
import io.trireme.api.kinds.Warnings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Warnings for Nodes, ServiceAccounts, Secrets and ResourceQuotas. */
final class CoreWarnings {
    private CoreWarnings() {}

    static void node(ObjectNode node, Warnings warnings) {
        if (Fields.has(node, "spec", "configSource")) {
            warnings.add("spec.configSource", "the feature is removed");
        }
        if (!Fields.empty(node, "spec", "externalID")) {
            warnings.add(
                    "spec.externalID", "this field is deprecated, and is unused by Kubernetes");
        }
        Warnings.each(node, "", "spec.podCIDRs[]", warnings::range);
    }

    static void serviceAccount(ObjectNode account, Optional<ObjectNode> before, Warnings warnings) {
        String key = "kubernetes.io/enforce-mountable-secrets";
        if (Fields.has(account, "metadata", "annotations", key)
                && before.filter(old -> Fields.has(old, "metadata", "annotations", key))
                        .isEmpty()) {
            warnings.add(
                    "metadata.annotations[" + key + "]",
                    "deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets");
        }
    }

    /** Checks that a TLS Secret holds PEM of the right types. The pair itself is not verified. */
    static void secret(ObjectNode secret, Warnings warnings) {
        if (!Fields.text(secret, "type").equals("kubernetes.io/tls")) {
            return;
        }
        String certificate = decoded(secret, "tls.crt");
        String key = decoded(secret, "tls.key");
        String switched = "PEM inputs may have been switched";
        if (!certificate.contains("-----BEGIN ")) {
            warnings.add("tls", "failed to find any PEM data in certificate input");
        } else if (!certificate.contains("CERTIFICATE-----")
                && certificate.contains("PRIVATE KEY-----")) {
            warnings.add(
                    "tls",
                    "failed to find certificate PEM data in certificate input, but did find a private key; "
                            + switched);
        } else if (!key.contains("-----BEGIN ")) {
            warnings.add("tls", "failed to find any PEM data in key input");
        } else if (!key.contains("PRIVATE KEY-----") && key.contains("CERTIFICATE-----")) {
            warnings.add(
                    "tls", "found a certificate rather than a key in the PEM for the private key");
        }
    }

    private static String decoded(ObjectNode secret, String key) {
        return new String(Base64.getDecoder().decode(Fields.text(secret, "data", key)), ISO_8859_1);
    }

    static void quota(ObjectNode quota, Optional<ObjectNode> before, Warnings warnings) {
        if (before.isPresent()) {
            return;
        }
        JsonNode hard = Fields.at(quota, "spec", "hard");
        for (String resource : List.of("cpu", "memory", "storage", "ephemeral-storage")) {
            boolean shortName = !hard.has("requests." + resource) && !resource.endsWith("storage");
            String requestName = shortName ? resource : "requests." + resource;
            var request = Quantities.find(hard.path(requestName));
            var limit = Quantities.find(hard.path("limits." + resource));
            if (request.isPresent()
                    && limit.isPresent()
                    && request.get().compareTo(limit.get()) > 0) {
                warnings.add(
                        "ResourceQuota %s (%s) should be less than limits.%s (%s)"
                                .formatted(requestName, request.get(), resource, limit.get()));
            }
        }
    }
}
