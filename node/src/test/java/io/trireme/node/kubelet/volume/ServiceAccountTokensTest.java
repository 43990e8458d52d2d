package io.trireme.node.kubelet.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.ServiceAccountTokenProjection;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

final class ServiceAccountTokensTest {
    @Test
    void tokenIsDueOnceTheServersSignWithAnotherKey() {
        var encoder = Base64.getUrlEncoder().withoutPadding();
        byte[] onDisk =
                (encoder.encodeToString("{\"kid\":\"old\"}".getBytes(UTF_8))
                                + "."
                                + encoder.encodeToString(
                                        "{\"iat\":1000,\"exp\":2000}".getBytes(UTF_8))
                                + ".s")
                        .getBytes(UTF_8);
        try (var node = new FakeNode()) {
            var tokens = new ServiceAccountTokens(node.context);
            var source = new ServiceAccountTokenProjection();
            node.context.tokenKey().set("old");
            assertEquals(
                    Instant.ofEpochSecond(1800),
                    tokens.find(source, Optional.of(onDisk)).orElseThrow().refreshAt());

            node.context.tokenKey().set("new");

            assertEquals(
                    Instant.EPOCH,
                    tokens.find(source, Optional.of(onDisk)).orElseThrow().refreshAt());
        }
    }
}
