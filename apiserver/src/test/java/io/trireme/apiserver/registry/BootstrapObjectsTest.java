package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.NeedsRecordings;
import io.trireme.api.Recordings;
import io.trireme.api.codec.YamlTrees;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a new cluster holds before anybody has written to it, held against a real one. */
final class BootstrapObjectsTest {
    @NeedsRecordings
    @ParameterizedTest
    @CsvSource({
        "v1_namespaces.yaml, /api/v1/namespaces",
        "v1_services.yaml, /api/v1/services",
        "scheduling.k8s.io_v1_priorityclasses.yaml, /apis/scheduling.k8s.io/v1/priorityclasses",
        "networking.k8s.io_v1_ipaddresses.yaml, /apis/networking.k8s.io/v1/ipaddresses"
    })
    void objectsAndTheirOwnersAreThoseOfARealServer(String file, String path) throws Exception {
        var recordings = Recordings.require("bootstrap");
        try (var registry = TestRegistry.open()) {
            registry.catchUp();
            var present = new TreeMap<String, JsonNode>();
            for (var object : registry.get(path).json().path("items")) {
                present.put(object.at("/metadata/name").asString(), object);
            }
            // The owners of some are recorded in a file of their own.
            compare(recordings.resolve("with-managed-fields").resolve(file), present);
            present.values().forEach(BootstrapObjectsTest::dropOwners);
            compare(recordings.resolve(file), present);
        }
    }

    private static void dropOwners(JsonNode object) {
        ((ObjectNode) object.path("metadata")).remove("managedFields");
    }

    private static void compare(Path file, Map<String, JsonNode> present) throws IOException {
        var placeholders = new Placeholders();
        for (String document : Files.readString(file).split("\n---\n", -1)) {
            var expected = (ObjectNode) YamlTrees.parse(document.getBytes(UTF_8)).value();
            var actual = (ObjectNode) present.get(expected.at("/metadata/name").asString());
            // Items of a list do not name their kind.
            actual.set("kind", expected.get("kind"));
            actual.set("apiVersion", expected.get("apiVersion"));
            assertEquals(Optional.empty(), placeholders.difference(expected, actual, ""));
        }
    }
}
