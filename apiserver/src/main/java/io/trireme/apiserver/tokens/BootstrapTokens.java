package io.trireme.apiserver.tokens;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.User;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.ObjectNode;

import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Users by bootstrap tokens, {@code ID.SECRET}: with one a machine that has no certificate yet asks
 * for its first ({@code kubeadm join}). A token is the Secret {@code
 * kube-system/bootstrap-token-ID} of type {@code bootstrap.kubernetes.io/token}; it counts until it
 * expires or its Secret is deleted. Anybody may send such a text, so only the cache is read, never
 * the store.
 */
public final class BootstrapTokens {
    private static final Logger log = LoggerFactory.getLogger(BootstrapTokens.class);

    private static final GroupResource SECRETS = new GroupResource("", "secrets");
    private static final String NAMESPACE = "kube-system";
    private static final String TYPE = "bootstrap.kubernetes.io/token";
    private static final String GROUP = "system:bootstrappers";
    private static final Pattern TOKEN = Pattern.compile("([a-z0-9]{6})\\.([a-z0-9]{16})");
    private static final Pattern EXTRA_GROUP =
            Pattern.compile(GROUP + ":[a-z0-9:-]{0,255}[a-z0-9]");

    private final ObjectReader objects;
    private final InstantSource clock;

    /**
     * @param objects this server's caches
     */
    public BootstrapTokens(ObjectReader objects, InstantSource clock) {
        this.objects = objects;
        this.clock = clock;
    }

    /** The user of a token; empty if it is none, or does not count. */
    public Optional<User> find(String token) {
        var parts = TOKEN.matcher(token);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String id = parts.group(1);
        var stored = objects.find(SECRETS, NAMESPACE, "bootstrap-token-" + id);
        if (stored.isEmpty()) {
            return Optional.empty();
        }
        var refusal = refusal(stored.get(), id, parts.group(2));
        if (refusal.isPresent()) {
            log.atDebug()
                    .addKeyValue("id", id)
                    .addKeyValue("reason", refusal.get())
                    .log("bootstrap token rejected");
            return Optional.empty();
        }
        return Optional.of(
                new User(
                        "system:bootstrap:" + id,
                        "",
                        groups(stored.get()),
                        Collections.emptySortedMap()));
    }

    /** Why a Secret does not make this a token that counts; empty if it does. */
    private Optional<String> refusal(ObjectNode secret, String id, String password) {
        if (secret.path("metadata").has("deletionTimestamp")) {
            return Optional.of("its Secret is being deleted");
        }
        if (!secret.path("type").asString("").equals(TYPE)) {
            return Optional.of("its Secret is not of type " + TYPE);
        }
        byte[] expected = field(secret, "token-secret").getBytes(UTF_8);
        if (!MessageDigest.isEqual(expected, password.getBytes(UTF_8))) {
            return Optional.of("token-secret does not match");
        }
        if (!field(secret, "token-id").equals(id)) {
            return Optional.of("token-id is not the id in its Secret's name");
        }
        if (hasExpired(field(secret, "expiration"))) {
            return Optional.of("it has expired, or its expiration is not an RFC 3339 time");
        }
        if (!field(secret, "usage-bootstrap-authentication").equals("true")) {
            return Optional.of("usage-bootstrap-authentication is not true");
        }
        return extraGroups(secret).stream()
                .filter(group -> !EXTRA_GROUP.matcher(group).matches())
                .findFirst()
                .map(group -> "auth-extra-groups holds a group that is not " + EXTRA_GROUP);
    }

    private boolean hasExpired(String expiration) {
        if (expiration.isEmpty()) {
            return false;
        }
        try {
            return !OffsetDateTime.parse(expiration).toInstant().isAfter(clock.instant());
        } catch (DateTimeException _) {
            return true;
        }
    }

    private static List<String> groups(ObjectNode secret) {
        var groups = new TreeSet<>(extraGroups(secret));
        groups.add(GROUP);
        return List.copyOf(groups);
    }

    private static List<String> extraGroups(ObjectNode secret) {
        String groups = field(secret, "auth-extra-groups");
        return groups.isEmpty() ? List.of() : Arrays.asList(groups.split(",", -1));
    }

    /** A field of the Secret; empty if it is not there. */
    private static String field(ObjectNode secret, String name) {
        String base64 = secret.path("data").path(name).asString("");
        return new String(Base64.getDecoder().decode(base64), UTF_8);
    }
}
