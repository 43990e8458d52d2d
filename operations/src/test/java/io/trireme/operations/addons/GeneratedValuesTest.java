package io.trireme.operations.addons;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

final class GeneratedValuesTest {
    @Test
    void passwordIsFoundAloneAndInsideAText() {
        assertEquals(
                List.of("password", "url"),
                replaced(
                        "Secret",
                        random ->
                                Map.of(
                                        "password",
                                        random,
                                        "url",
                                        "db://u:" + random + "@host",
                                        "user",
                                        "u")));
    }

    @Test
    void passwordInAConfigMapIsFound() {
        assertEquals(
                List.of("url"),
                replaced("ConfigMap", random -> Map.of("url", "db://u:" + random + "@host")));
    }

    @Test
    void certificateIsRenewedWithItsKeyButNotWithAPasswordBesideIt() {
        assertEquals(
                List.of("token"),
                replaced(
                        "Secret",
                        random ->
                                Map.of(
                                        "tls.crt",
                                        pem("CERTIFICATE", random),
                                        "tls.key",
                                        pem("RSA PRIVATE KEY", random),
                                        "token",
                                        random)));
    }

    @Test
    void privateKeyWithoutACertificateIsNotRenewed() {
        assertEquals(
                List.of("signing"),
                replaced("Secret", random -> Map.of("signing", pem("EC PRIVATE KEY", random))));
    }

    @Test
    void saltOfAHashIsNoPassword() {
        assertEquals(
                List.of(),
                replaced("Secret", random -> Map.of("htpasswd", "u:$2a$10$" + random.repeat(53))));
    }

    @Test
    void stringDataIsComparedWithDataAndANewKeyReplacesNothing() {
        ObjectNode first = JsonNodeFactory.instance.objectNode().put("kind", "Secret");
        ObjectNode second = first.deepCopy();
        first.putObject("stringData").put("old", "a").put("new", "a");
        second.putObject("stringData").put("old", "b").put("new", "b");

        assertEquals(
                List.of("old"),
                GeneratedValues.replacedKeys(first, second, object("Secret", Map.of("old", "c"))));
    }

    private static List<String> replaced(
            String kind, Function<String, Map<String, String>> template) {
        return GeneratedValues.replacedKeys(
                object(kind, template.apply("a")),
                object(kind, template.apply("b")),
                object(kind, template.apply("c")));
    }

    private static JsonNode object(String kind, Map<String, String> values) {
        ObjectNode object = JsonNodeFactory.instance.objectNode().put("kind", kind);
        ObjectNode data = object.putObject("data");
        values.forEach((key, text) ->
                data.put(
                        key,
                        kind.equals("Secret")
                                ? Base64.getEncoder().encodeToString(text.getBytes(UTF_8))
                                : text));
        return object;
    }

    private static String pem(String type, String body) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted(type, body);
    }
}
