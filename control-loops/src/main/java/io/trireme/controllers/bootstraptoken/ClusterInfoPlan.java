package io.trireme.controllers.bootstraptoken;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Secret;

import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The signatures of cluster-info: for each token a JSON Web Signature of the kubeconfig in it, with
 * the content left out (RFC 7515 appendix F), under {@code jws-kubeconfig-ID}.
 */
final class ClusterInfoPlan {
    private static final String CONTENT = "kubeconfig";
    private static final String SIGNATURE = "jws-kubeconfig-";
    private static final Pattern NAME = Pattern.compile("bootstrap-token-([a-z0-9]{6})");

    private ClusterInfoPlan() {}

    /**
     * The data with the right signatures; empty if they have them, or if there is nothing to sign.
     */
    static Optional<Map<String, String>> signed(ConfigMap info, List<Secret> tokens, Instant now) {
        Map<String, String> before = info.getData() == null ? Map.of() : info.getData();
        String content = before.get(CONTENT);
        if (content == null) {
            return Optional.empty();
        }
        var data = new TreeMap<>(before);
        data.keySet().removeIf(key -> key.startsWith(SIGNATURE));
        for (Secret token : tokens) {
            idOf(token, now)
                    .ifPresent(id ->
                            data.put(
                                    SIGNATURE + id,
                                    signature(
                                            content,
                                            id,
                                            BootstrapTokens.field(token, "token-secret"))));
        }
        return data.equals(before) ? Optional.empty() : Optional.of(data);
    }

    /** The id of a token that may sign; empty for the others. */
    private static Optional<String> idOf(Secret token, Instant now) {
        var name = NAME.matcher(token.getMetadata().getName());
        boolean signs =
                name.matches()
                        && name.group(1).equals(BootstrapTokens.field(token, "token-id"))
                        && !BootstrapTokens.field(token, "token-secret").isEmpty()
                        && BootstrapTokens.field(token, "usage-bootstrap-signing").equals("true")
                        && !BootstrapTokens.hasEnded(token, now);
        return signs ? Optional.of(name.group(1)) : Optional.empty();
    }

    private static String signature(String content, String id, String secret) {
        var base64 = Base64.getUrlEncoder().withoutPadding();
        String header =
                base64.encodeToString(
                        "{\"alg\":\"HS256\",\"kid\":\"%s\"}".formatted(id).getBytes(US_ASCII));
        String text = header + "." + base64.encodeToString(content.getBytes(UTF_8));
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256"));
            return header + ".." + base64.encodeToString(mac.doFinal(text.getBytes(US_ASCII)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HmacSHA256", e);
        }
    }
}
