package io.trireme.api.openapi;

import io.trireme.api.GroupVersion;
import io.trireme.api.codec.Json;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.schema.SchemaCatalog;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Some paths and definitions of an OpenAPI v2 document, encoded as JSON and as protobuf and kept
 * compressed. Immutable.
 */
public final class V2Fragment {
    private final Set<String> names;
    private final Section paths;
    private final Section definitions;

    /**
     * The members of one map of the document.
     *
     * @param json without the braces around them
     */
    record Section(Piece json, Piece protobuf) {
        static Section of(JsonNode map, byte[] protobuf) {
            byte[] json = Json.write(map);
            return new Section(
                    Piece.of(Arrays.copyOfRange(json, 1, json.length - 1)), Piece.of(protobuf));
        }
    }

    /**
     * @param length of the bytes before compression
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Piece(byte[] deflated, int length) {
        static Piece of(byte[] bytes) {
            return new Piece(Compressed.deflate(bytes), bytes.length);
        }

        void writeTo(OutputStream out) throws IOException {
            try (var in = Compressed.open(deflated)) {
                in.transferTo(out);
            }
        }
    }

    V2Fragment(JsonNode paths, JsonNode definitions) {
        names =
                Stream.concat(paths.propertyNames().stream(), definitions.propertyNames().stream())
                        .collect(Collectors.toUnmodifiableSet());
        this.paths = Section.of(paths, OpenApiProtobuf.paths(paths));
        this.definitions = Section.of(definitions, OpenApiProtobuf.definitions(definitions));
    }

    /**
     * The paths and the definitions of one custom resource. They refer to built-in definitions,
     * which the rest of the document has to bring.
     *
     * @throws IllegalArgumentException if its schema says what OpenAPI v2 has no form for
     */
    public static V2Fragment of(
            ResourceDefinition custom, SchemaCatalog catalog, Descriptions descriptions) {
        var components = new Components(catalog, descriptions, _ -> false);
        var paths = Paths.ofResource(custom, components, catalog);
        return new V2Fragment(
                versionTwo(paths),
                VersionTwo.definitions(CustomSchemasV2.loosen(components.customSchemas())));
    }

    /** The discovery path of a version of a custom group. */
    public static V2Fragment of(
            GroupVersion version, SchemaCatalog catalog, Descriptions descriptions) {
        var paths =
                Paths.of(
                        version,
                        List.of(),
                        new Components(catalog, descriptions, _ -> false),
                        catalog);
        return new V2Fragment(versionTwo(paths), JsonNodeFactory.instance.objectNode());
    }

    private static ObjectNode versionTwo(SortedMap<String, ObjectNode> v3) {
        var paths = JsonNodeFactory.instance.objectNode();
        v3.forEach((path, item) -> paths.set(path, VersionTwo.path(item)));
        return paths;
    }

    /** Whether both have a path or a definition of the same name. */
    boolean overlaps(V2Fragment other) {
        return names.stream().anyMatch(other.names::contains);
    }

    Section paths() {
        return paths;
    }

    Section definitions() {
        return definitions;
    }
}
