package io.trireme.node.kubelet.volume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.api.model.ServiceAccountTokenProjection;
import io.fabric8.kubernetes.api.model.storage.CSIDriverSpec;
import io.trireme.client.json.ObjectCodec;

import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The Secrets and service account tokens that a CSI driver gets for one pod's volume. */
final class CsiCredentials {
    static final String TOKENS = "csi.storage.k8s.io/serviceAccount.tokens";

    private final PodVolume use;
    private final ServiceAccountTokens tokens;

    CsiCredentials(PodVolume use) {
        this.use = use;
        this.tokens = new ServiceAccountTokens(use.context());
    }

    /** Returns a Secret's data; none if the reference is null. */
    Map<String, String> secrets(SecretReference reference) throws InterruptedException {
        var values = new TreeMap<String, String>();
        if (reference != null) {
            use.context()
                    .client()
                    .resource(Secret.class)
                    .require(reference.getNamespace(), reference.getName())
                    .getData()
                    .forEach((key, value) ->
                            values.put(key, new String(Base64.getDecoder().decode(value), UTF_8)));
        }
        return values;
    }

    /** Returns the JSON with the tokens of the driver's {@code tokenRequests}, by audience. */
    Optional<String> findTokens(CSIDriverSpec driver) throws InterruptedException {
        var byAudience = new TreeMap<String, Map<String, String>>();
        for (var request : driver.getTokenRequests()) {
            var projection = new ServiceAccountTokenProjection();
            projection.setAudience(request.getAudience());
            projection.setExpirationSeconds(request.getExpirationSeconds());
            var current =
                    tokens.find(projection, Optional.empty())
                            .filter(token ->
                                    token.refreshAt().isAfter(use.context().clock().instant()));
            var token = current.isPresent() ? current.get() : tokens.issue(use.pod(), projection);
            byAudience.put(
                    requireNonNullElse(request.getAudience(), ""),
                    new TreeMap<>(
                            Map.of(
                                    "token",
                                    token.value(),
                                    "expirationTimestamp",
                                    token.expiresAt().toString())));
        }
        return byAudience.isEmpty()
                ? Optional.empty()
                : Optional.of(new String(ObjectCodec.write(byAudience), UTF_8));
    }
}
