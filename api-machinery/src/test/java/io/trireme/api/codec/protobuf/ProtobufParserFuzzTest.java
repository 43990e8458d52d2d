package io.trireme.api.codec.protobuf;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.common.primitives.Bytes;

import io.trireme.api.codec.BodyFormat;
import io.trireme.api.codec.Json;
import io.trireme.api.codec.ObjectDecoder;
import io.trireme.api.fuzz.FuzzSuite;
import io.trireme.api.fuzz.FuzzTarget;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.api.status.ApiStatusException;

import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Request bodies of every served kind. An input's first byte selects the kind. */
final class ProtobufParserFuzzTest implements FuzzSuite {
    private final List<String> definitions = FilledObjectsTest.definitions();

    @Override
    public List<FuzzTarget> targets(Path directory) {
        var seeds = new ArrayList<byte[]>();
        for (String definition : definitions) {
            byte[] body =
                    ObjectMessage.require(definition).write(FilledObjectsTest.filled(definition));
            seeds.add(Bytes.concat(new byte[] {(byte) seeds.size()}, body));
        }
        return List.of(
                new FuzzTarget(
                        "protobuf",
                        seeds,
                        this::decode,
                        error ->
                                error instanceof ApiStatusException rejected
                                        && rejected.status().code() == 400));
    }

    private void decode(byte[] input) {
        if (input.length == 0) {
            return;
        }
        String definition = definitions.get(Math.floorMod(input[0], definitions.size()));
        byte[] body = Arrays.copyOfRange(input, 1, input.length);
        ObjectNode object =
                ObjectDecoder.decode(
                                body,
                                BodyFormat.PROTOBUF,
                                SchemaCatalog.builtIn().require(definition))
                        .object();
        // An accepted object is stored as JSON, and served as protobuf again.
        assertDoesNotThrow(() ->
                ObjectMessage.require(definition)
                        .write((ObjectNode) Json.parse(Json.write(object))));
    }
}
