package io.trireme.apiserver.tokens;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.User;
import io.trireme.apiserver.server.FakeObjects;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.node.JsonNodeFactory;

import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

final class BootstrapTokensTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final String TOKEN = "abcdef.0123456789abcdef";

    private final FakeObjects objects = new FakeObjects();
    private final BootstrapTokens tokens = new BootstrapTokens(objects, () -> NOW);
    private final Map<String, String> fields = new TreeMap<>();

    @BeforeEach
    void fillFields() {
        fields.put("token-id", "abcdef");
        fields.put("token-secret", "0123456789abcdef");
        fields.put("usage-bootstrap-authentication", "true");
    }

    private void store(String type, Map<String, String> metadata) {
        var secret = JsonNodeFactory.instance.objectNode().put("type", type);
        var stored = secret.putObject("metadata");
        stored.put("namespace", "kube-system").put("name", "bootstrap-token-abcdef");
        metadata.forEach(stored::put);
        var data = secret.putObject("data");
        fields.forEach((name, text) ->
                data.put(name, Base64.getEncoder().encodeToString(text.getBytes(UTF_8))));
        objects.put(new GroupResource("", "secrets"), secret.toString());
    }

    private Optional<User> found() {
        store("bootstrap.kubernetes.io/token", Map.of());
        return tokens.find(TOKEN);
    }

    @Test
    void userHasTheIdAsNameAndTheCommonGroup() {
        assertEquals(
                Optional.of(User.of("system:bootstrap:abcdef", "system:bootstrappers")), found());
    }

    @Test
    void extraGroupsComeSortedAndOnce() {
        fields.put(
                "auth-extra-groups",
                "system:bootstrappers:b,system:bootstrappers:a:1," + "system:bootstrappers:b");
        assertEquals(
                List.of(
                        "system:bootstrappers",
                        "system:bootstrappers:a:1",
                        "system:bootstrappers:b"),
                found().orElseThrow().groups());
    }

    @ParameterizedTest
    @CsvSource({
        "token-id, abcdeg",
        "token-secret, 0123456789abcdeg",
        "token-secret, ''",
        "usage-bootstrap-authentication, false",
        "usage-bootstrap-authentication, ''",
        "expiration, 2026-01-02T03:04:05Z",
        "expiration, tomorrow",
        "auth-extra-groups, system:masters",
        "auth-extra-groups, 'system:bootstrappers:a,system:masters'",
        "auth-extra-groups, 'system:bootstrappers:a,'",
        "auth-extra-groups, system:bootstrappers:a:",
    })
    void tokenWithOneWrongFieldIsNobodys(String field, String text) {
        fields.put(field, text);
        assertEquals(Optional.empty(), found());
    }

    @Test
    void tokenCountsUntilItExpires() {
        fields.put("expiration", "2026-01-02T04:04:06+01:00");
        assertEquals("system:bootstrap:abcdef", found().orElseThrow().name());
    }

    @Test
    void secretOfAnotherTypeIsNoToken() {
        store("Opaque", Map.of());
        assertEquals(Optional.empty(), tokens.find(TOKEN));
    }

    @Test
    void secretThatIsBeingDeletedIsNoTokenAnyMore() {
        store("bootstrap.kubernetes.io/token", Map.of("deletionTimestamp", "2026-01-02T03:04:00Z"));
        assertEquals(Optional.empty(), tokens.find(TOKEN));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "abcdef",
                "abcdef.",
                "ABCDEF.0123456789abcdef",
                "abcdef.0123456789abcdef0",
                "abcdef.0123456789abcdef\n",
                "abcdeg.0123456789abcdef"
            })
    void otherTextsAreNobodys(String text) {
        store("bootstrap.kubernetes.io/token", Map.of());
        assertEquals(Optional.empty(), tokens.find(text));
    }
}
