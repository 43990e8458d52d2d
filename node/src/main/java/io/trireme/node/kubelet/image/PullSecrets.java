package io.trireme.node.kubelet.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.re2j.Pattern;

import io.fabric8.kubernetes.api.model.Secret;
import io.trireme.client.json.MalformedObjectException;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.cri.v1.Cri;

import tools.jackson.databind.JsonNode;

import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The credentials that a pull secret, or anything else in its format, holds for an image. */
final class PullSecrets {
    private PullSecrets() {}

    /**
     * The matching entries, the most specific first.
     *
     * @throws IllegalArgumentException if the Secret is malformed; the message quotes none of it
     */
    static List<Cri.AuthConfig> credentials(Secret secret, ImageReference image) {
        return credentials(entries(secret), image);
    }

    /** The same for an object whose keys are registries. */
    static List<Cri.AuthConfig> credentials(JsonNode entries, ImageReference image) {
        var matching = new TreeMap<String, JsonNode>(Comparator.reverseOrder());
        for (var entry : entries.properties()) {
            if (matches(entry.getKey(), image)) {
                matching.put(entry.getKey(), entry.getValue());
            }
        }
        return matching.values().stream().map(PullSecrets::credential).toList();
    }

    private static JsonNode entries(Secret secret) {
        boolean legacy = "kubernetes.io/dockercfg".equals(secret.getType());
        String key = legacy ? ".dockercfg" : ".dockerconfigjson";
        String encoded = secret.getData().get(key);
        if (encoded == null) {
            throw new IllegalArgumentException("it has no key " + key);
        }
        try {
            JsonNode config = ObjectCodec.read(Base64.getDecoder().decode(encoded), JsonNode.class);
            return legacy ? config : config.path("auths");
        } catch (MalformedObjectException _) {
            throw new IllegalArgumentException(key + " is not JSON");
        }
    }

    /** An entry is a host, in which {@code *} stands for part of one label, and a path prefix. */
    static boolean matches(String entry, ImageReference image) {
        String[] hostAndPath = entry.replaceFirst("^https?://", "").split("/", 2);
        String host = canonical(hostAndPath[0]);
        String path = hostAndPath.length == 1 ? "" : hostAndPath[1].replaceFirst("^v[12](/|$)", "");
        // RE2 takes linear time, whatever the user's wildcards are.
        String glob =
                Stream.of(host.split("\\*", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("[^.:]*"));
        return (Pattern.matches(glob, image.registry())
                        || Pattern.matches(glob, canonical(image.registry())))
                && image.repository().startsWith(path);
    }

    /** Docker Hub has three names. */
    private static String canonical(String host) {
        return host.replaceFirst(
                "^(index|registry-1)\\.docker\\.io$", ImageReference.DEFAULT_REGISTRY);
    }

    private static Cri.AuthConfig credential(JsonNode entry) {
        var credential =
                Cri.AuthConfig.newBuilder()
                        .setUsername(entry.path("username").asString(""))
                        .setPassword(entry.path("password").asString(""))
                        .setIdentityToken(entry.path("identitytoken").asString(""))
                        .setRegistryToken(entry.path("registrytoken").asString(""));
        String auth = entry.path("auth").asString("");
        if (!auth.isEmpty()) {
            String[] pair = new String(Base64.getMimeDecoder().decode(auth), UTF_8).split(":", 2);
            if (pair.length < 2) {
                throw new IllegalArgumentException(
                        "an auth field is not base64(username:password)");
            }
            credential.setUsername(pair[0]).setPassword(pair[1]);
        }
        return credential.build();
    }
}
