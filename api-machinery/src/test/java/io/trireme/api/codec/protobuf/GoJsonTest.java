package io.trireme.api.codec.protobuf;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.NeedsRecordings;
import io.trireme.api.Recordings;
import io.trireme.api.codec.IndentedJson;
import io.trireme.api.codec.Json;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Objects with every field filled, as Go's {@code json.MarshalIndent} wrote them: with all fields
 * turned round, each comes back byte for byte.
 */
class GoJsonTest {
    private static final Path OWN =
            Path.of("src/test/resources/io/trireme/api/codec/protobuf/golden");

    /** Stands where any JSON may; Go keeps that as it came. */
    private static final String ANY = "CustomType";

    @Test
    void everyKindOfTheProjectComesBack() throws IOException {
        assertEquals(22, check(OWN));
    }

    @NeedsRecordings
    @Test
    void everyRecordedKindComesBack() throws IOException {
        assertEquals(189, check(Recordings.require("golden")));
    }

    private static int check(Path folder) throws IOException {
        List<Path> files;
        try (var all = Files.list(folder)) {
            files = all.filter(file -> file.toString().endsWith(".json")).sorted().toList();
        }
        for (Path file : files) {
            String name = file.getFileName().toString().replaceFirst("\\.json$", "");
            String text = Files.readString(file);
            var turned = (ObjectNode) turned(Json.parse(text.getBytes(UTF_8)));
            var message = ObjectMessage.require(ProtobufGoldenTest.definition(name));
            byte[] json = IndentedJson.of(Json.write(message.arranged(turned)));
            assertEquals(text.stripTrailing(), new String(json, UTF_8), name);
        }
        return files.size();
    }

    private static JsonNode turned(JsonNode value) {
        if (value.isArray()) {
            var list = JsonNodeFactory.instance.arrayNode();
            value.forEach(one -> list.add(turned(one)));
            return list;
        }
        if (!value.isObject() || value.path("kind").asString("").equals(ANY)) {
            return value;
        }
        var turned = JsonNodeFactory.instance.objectNode();
        for (var field : new ArrayList<>(value.properties()).reversed()) {
            turned.set(field.getKey(), turned(field.getValue()));
        }
        return turned;
    }
}
