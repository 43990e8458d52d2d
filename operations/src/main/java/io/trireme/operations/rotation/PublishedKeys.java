package io.trireme.operations.rotation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** The API objects that hold a copy of a CA, or a token of the service account key. */
record PublishedKeys(ApiClient admin, ObjectReader objects) {
    private static final Logger log = LoggerFactory.getLogger(PublishedKeys.class);
    private static final GroupResource CONFIG_MAPS = new GroupResource("", "configmaps");
    private static final GroupResource NAMESPACES = new GroupResource("", "namespaces");
    private static final String ACCOUNT_TOKEN = "kubernetes.io/service-account-token";
    private static final String JOIN_TOKEN = "bootstrap.kubernetes.io/token";
    private static final String FACTS = "extension-apiserver-authentication";
    private static final Pattern CA_DATA = Pattern.compile("(certificate-authority-data:\\h*)\\S+");

    /** The controllers would write the same, but only when an object changes. */
    void publish(String ca, String frontProxyCa) throws InterruptedException {
        List<String> namespaces =
                objects.stream(NAMESPACES, "")
                        .map(one -> one.at("/metadata/name").asString(""))
                        .toList();
        for (String namespace : namespaces) {
            change(namespace, "kube-root-ca.crt", "ca.crt", _ -> ca);
        }
        change("kube-system", FACTS, "client-ca-file", _ -> ca);
        change("kube-system", FACTS, "requestheader-client-ca-file", _ -> frontProxyCa);
        String encoded = Base64.getEncoder().encodeToString(ca.getBytes(UTF_8));
        change(
                "kube-public",
                "cluster-info",
                "kubeconfig",
                text -> CA_DATA.matcher(text).replaceAll("$1" + encoded));
        for (ObjectKey secret :
                secrets(ACCOUNT_TOKEN, one -> !encoded.equals(one.getData().get("ca.crt")))) {
            patch(Secret.class, secret, "ca.crt", encoded);
        }
    }

    /**
     * The token controller fills the Secrets again, which invalidates all copies of their tokens.
     */
    void reissueAccountTokens(String keyId) throws InterruptedException {
        Predicate<Secret> hasOldToken =
                secret -> {
                    String token = secret.getData().getOrDefault("token", "");
                    return !token.isEmpty() && !keyIdOf(token).equals(keyId);
                };
        for (ObjectKey secret : secrets(ACCOUNT_TOKEN, hasOldToken)) {
            patch(Secret.class, secret, "token", "");
        }
    }

    void revokeJoinTokens(Instant createdBefore) throws InterruptedException {
        var client = admin.resource(Secret.class);
        for (Secret secret : client.extract("kube-system", ofType(JOIN_TOKEN), Optional::of)) {
            if (Instant.parse(secret.getMetadata().getCreationTimestamp())
                    .isBefore(createdBefore)) {
                boolean _ = client.delete(secret);
            }
        }
    }

    private List<ObjectKey> secrets(String type, Predicate<Secret> selected)
            throws InterruptedException {
        return admin.resource(Secret.class)
                .extract(
                        "",
                        ofType(type),
                        secret -> Optional.of(secret).filter(selected).map(ObjectKey::of));
    }

    private static ListOptions ofType(String type) {
        return new ListOptions("", "type=" + type, 0, "");
    }

    private void change(String namespace, String name, String key, UnaryOperator<String> change)
            throws InterruptedException {
        Optional<String> present =
                objects.find(CONFIG_MAPS, namespace, name)
                        .flatMap(map -> map.path("data").optional(key))
                        .map(JsonNode::asString);
        Optional<String> wanted = present.map(change);
        if (!wanted.equals(present)) {
            patch(ConfigMap.class, new ObjectKey(namespace, name), key, wanted.orElseThrow());
        }
    }

    /** One user's immutable object, or a policy for it, must not hold up the rotation. */
    private void patch(
            Class<? extends HasMetadata> kind, ObjectKey object, String key, String value)
            throws InterruptedException {
        try {
            var _ =
                    admin.resource(kind)
                            .patch(object, PatchType.MERGE, Map.of("data", Map.of(key, value)));
        } catch (ApiClientException e) {
            if (!Set.of(400, 403, 404, 422).contains(e.code())) {
                throw e;
            }
            if (!e.isNotFound()) {
                log.atWarn()
                        .addKeyValue("object", object)
                        .addKeyValue("key", key)
                        .addKeyValue("reason", e.getMessage())
                        .log("an object keeps its old CA or token");
            }
        }
    }

    /** Empty for anything that is not a JWT in base64. */
    private static String keyIdOf(String data) {
        try {
            String header = new String(Base64.getDecoder().decode(data), UTF_8).split("\\.", 2)[0];
            return JsonMapper.shared()
                    .readTree(Base64.getUrlDecoder().decode(header))
                    .path("kid")
                    .asString("");
        } catch (IllegalArgumentException | JacksonException _) {
            return "";
        }
    }
}
