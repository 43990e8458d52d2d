package io.trireme.operations.addons;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Instant;
import java.util.List;

final class HelmReleaseTest {
    @Test
    void handoverKeepsCharactersThatOnlyJsonAllows() throws IOException {
        String text = "a\u007f b\u0085 c\u0099 d\u2028 e\\\u0080 👋";
        ObjectNode object =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("apiVersion", "v1")
                        .put("kind", "ConfigMap");
        object.putObject("metadata").put("name", "a");
        object.putObject("data").put("text", text);
        var stored = new Bundle("shop", List.of(Manifest.of("a.yaml", 1, object)));

        var secret = HelmRelease.handOver("shop", stored, 1, "deployed", Instant.EPOCH);

        byte[] json = Bundle.inflate(secret.at("/data/release").binaryValue());
        Manifest read = JsonMapper.shared().readValue(json, HelmRelease.class).objects().getFirst();
        assertEquals(text, read.tree().at("/data/text").asString());
    }
}
