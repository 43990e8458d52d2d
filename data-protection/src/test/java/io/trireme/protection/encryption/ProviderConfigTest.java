package io.trireme.protection.encryption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.ConfigException;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.store.Bytes;
import io.trireme.store.Revision;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

final class ProviderConfigTest {
    @TempDir private Path directory;

    static String text(String resources, String providers) {
        return """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
        - resources: %s
          providers: %s
        """
                .formatted(resources, providers);
    }

    private ProviderConfig read(String text) throws IOException {
        return ProviderConfig.read(Optional.of(Files.writeString(directory.resolve("file"), text)));
    }

    /** The fixture's values were encrypted with OpenSSL and libsodium. It must never change. */
    @Test
    void storedFormatsOfVersionTwoAreRead() throws IOException {
        JsonNode fixture;
        try (var in = getClass().getResourceAsStream("format-1.json")) {
            fixture = JsonMapper.shared().readTree(in);
        }
        String keys = "{keys: [{name: key1, secret: %s}]}".formatted(fixture.get("configuredKey"));
        var config =
                read(
                        text(
                                "[secrets]",
                                "[aesgcm: %1$s, aescbc: %1$s, secretbox: %1$s]".formatted(keys)));
        Bytes keyring = Bytes.utf8(fixture.get("keyring").toString());
        Bytes member = Bytes.utf8(fixture.get("member").toString());
        var key = new EncryptionKey(fixture.get("encryptionKey").asString());

        Codec codec =
                new Codec(config).with(Keyring.decode(keyring), new Revision(8), List.of(key));

        assertEquals(List.of(), codec.missing());
        assertEquals(keyring, codec.keyring().encode());
        assertEquals(config.rules(), MemberKeys.decode(member).orElseThrow().rules());
        for (String name : List.of("managed", "aesgcm", "aescbc", "secretbox")) {
            byte[] stored = Base64.getDecoder().decode(fixture.at("/values/" + name).asString());
            Bytes at = TestServers.key(name);
            assertEquals(
                    Optional.of(TestServers.secret(name)), codec.decrypt(at, Bytes.wrap(stored)));
            for (int length = "k8s:enc:".length(); length < stored.length; length++) {
                assertEquals(
                        Optional.empty(),
                        codec.decrypt(at, Bytes.wrap(Arrays.copyOf(stored, length))));
            }
        }
        for (Provider provider : config.providers()) {
            Bytes at = TestServers.key("a");
            Bytes plain = TestServers.secret("a");
            assertEquals(Optional.of(plain), codec.decrypt(at, provider.encrypt(at, plain)));
        }
    }

    @Test
    void wildcardsArePrefixesInAFileWithBomAndCrlf() throws IOException {
        String text =
                text("[secrets, widgets.example.org, '*.apps', '*.', '*.*']", "[identity: {}]");
        assertEquals(
                List.of(
                        "/registry/core/secrets/",
                        "/registry/example.org/widgets/",
                        "/registry/apps/",
                        "/registry/core/",
                        "/registry/"),
                read("\uFEFF" + text.replace("\n", "\r\n")).rules().stream()
                        .map(rule -> rule.prefix().toUtf8())
                        .toList());
    }

    @Test
    void secondDocumentIsRejected() {
        String two =
                text("[secrets]", "[identity: {}]")
                        + "---\n"
                        + text("[configmaps]", "[identity: {}]");

        String error = assertThrows(ConfigException.class, () -> read(two)).getMessage();

        assertTrue(error.contains("the file has a second document"), error);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    [secrets] | [kms: {name: vault}] | providers[0]: KMS is not supported
                    [secrets] | [] | providers: must be a list
                    [secrets] | [aesgcm: {keys: [{name: a, secret: c2VjcmV0}]}] | secret has 6 bytes
                    [secrets] | [aesgcm: {keys: [{name: a, secret: c2VjcmV0!}]}] | is not base64
                    [secrets] | [aesgcm: {keys: [{secret: c2VjcmV0}]}] | needs a name
                    [secrets] | [aesgcm: {keys: [{secret: c2VjcmV0] | yaml: line 5, column 48: expected
                    [secrets] | [{identity: {}, aescbc: {}}] | exactly one provider
                    [secrets] | [rot13: {}] | rot13"; the fields are aesgcm
                    [secrets] | [aesgcm: {keys: [{"secret:c2VjcmV0"}]}] | unknown field
                    [secrets] | [aesgcm: {keys: c2VjcmV0}] | keys: Invalid value: must be a list
                    [Secrets] | [identity: {}] | is not a lower-case resource
                    ["*"] | [identity: {}] | is not a lower-case resource
                    ["*.*", secrets] | [identity: {}] | secrets is masked by the earlier *.*
                    """)
    void mistakeIsNamedWithoutQuotingAKey(String resources, String providers, String message) {
        String error =
                assertThrows(ConfigException.class, () -> read(text(resources, providers)))
                        .getMessage();
        assertTrue(error.contains(message), error);
        assertFalse(error.contains("c2VjcmV0"), error);
    }

    @Test
    void tabIsNamedWithoutQuotingItsLine() {
        byte[] file = "keys:\n\tsecret: c2VjcmV0\n".getBytes(UTF_8);

        var thrown = assertThrows(ConfigException.class, () -> ProviderConfig.parse(file, "f"));

        assertEquals(
                "f: yaml: line 2, column 1: found character '\\t(TAB)' that cannot start any token. (Do not use \\t(TAB) for indentation)",
                thrown.getMessage());
    }
}
