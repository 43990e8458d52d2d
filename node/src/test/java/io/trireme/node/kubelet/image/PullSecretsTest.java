package io.trireme.node.kubelet.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Base64;
import java.util.List;
import java.util.Optional;

class PullSecretsTest {
    private static Secret secret(String json) {
        return new SecretBuilder()
                .withType("kubernetes.io/dockerconfigjson")
                .addToData(
                        ".dockerconfigjson",
                        Base64.getEncoder().encodeToString(json.replace('\'', '"').getBytes(UTF_8)))
                .build();
    }

    private static List<String> users(Secret secret, String image) {
        return PullSecrets.credentials(secret, ImageReference.parse(image).orElseThrow()).stream()
                .map(credential -> credential.getUsername() + ":" + credential.getPassword())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "https://index.docker.io/v1/, busybox:1, true",
        "https://index.docker.io/v1/, index.docker.io/me/app, true",
        "registry-1.docker.io, registry-1.docker.io/bitnami/redis:8, true",
        "*.docker.io, index.docker.io/me/app, true",
        "docker.io, other.docker.io/me/app, false",
        "registry.example, busybox:1, false",
        "registry.example, registry.example.evil.example/app, false",
        "registry.example:5000, registry.example/app, false",
        "registry.example:5000, registry.example:5000/app:1, true",
        "*.example, registry.example/app, true",
        "*.example, a.b.example/app, false",
        "registry.example/team, registry.example/team/app, true",
        "registry.example/team, registry.example/other/app, false"
    })
    void credentialsGoOnlyToTheirRegistry(String entry, String image, boolean matches) {
        Secret secret = secret("{'auths':{'" + entry + "':{'auth':'dTpwOnE='}}}");
        assertEquals(matches ? List.of("u:p:q") : List.of(), users(secret, image));
    }

    @Test
    void mostSpecificEntryComesFirst() {
        Secret secret =
                secret(
                        "\uFEFF{'auths':{'r.example':{'username':'a','password':'1'},'r.example/team':{'username':'b','password':'2'}}}");
        assertEquals(List.of("b:2", "a:1"), users(secret, "r.example/team/app"));
    }

    @Test
    void malformedSecretIsReportedWithoutItsContent() {
        var e =
                assertThrows(
                        IllegalArgumentException.class, () -> users(secret("hunter2"), "busybox"));
        assertEquals(".dockerconfigjson is not JSON", e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Upper", "a b", "a//b", "a:", "a@sha256:12", "a:b:c"})
    void invalidImageNames(String image) {
        assertEquals(Optional.empty(), ImageReference.parse(image));
    }
}
