package io.trireme.api.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An OpenAPI v2 document that is written from its fragments, so that it is never in memory whole.
 * Immutable.
 */
public final class V2Document {
    /** The document's fields but for paths and definitions. */
    private final ObjectNode frame;

    private final List<V2Fragment> fragments;

    private V2Document(ObjectNode frame, List<V2Fragment> fragments) {
        this.frame = frame;
        this.fragments = fragments;
    }

    /** A whole document in JSON, as the base for further fragments. */
    public static V2Document of(byte[] json) {
        var frame = (ObjectNode) Json.parse(json);
        var base =
                new V2Fragment(
                        frame.withObjectProperty("paths"), frame.withObjectProperty("definitions"));
        return new V2Document(frame.without(List.of("paths", "definitions")), List.of(base));
    }

    /** The base with these fragments, except those that repeat one of its names. */
    public V2Document with(List<V2Fragment> others) {
        var base = fragments.getFirst();
        return new V2Document(
                frame,
                Stream.concat(
                                Stream.of(base),
                                others.stream().filter(other -> !other.overlaps(base)))
                        .toList());
    }

    public void writeJson(OutputStream out) throws IOException {
        byte[] head = Json.write(frame);
        out.write(head, 0, head.length - 1);
        writeJson("paths", V2Fragment::paths, out);
        writeJson("definitions", V2Fragment::definitions, out);
        out.write('}');
    }

    private void writeJson(
            String field, Function<V2Fragment, V2Fragment.Section> section, OutputStream out)
            throws IOException {
        out.write((",\"" + field + "\":{").getBytes(UTF_8));
        boolean first = true;
        for (var fragment : fragments) {
            var members = section.apply(fragment).json();
            if (members.length() > 0) {
                if (!first) {
                    out.write(',');
                }
                first = false;
                members.writeTo(out);
            }
        }
        out.write('}');
    }

    /** Writes the protobuf messages that client-go loads. */
    public void writeProtobuf(OutputStream out) throws IOException {
        out.write(OpenApiProtobuf.document(frame));
        writeProtobuf(OpenApiProtobuf.PATHS_FIELD, V2Fragment::paths, out);
        writeProtobuf(OpenApiProtobuf.DEFINITIONS_FIELD, V2Fragment::definitions, out);
    }

    private void writeProtobuf(
            int field, Function<V2Fragment, V2Fragment.Section> section, OutputStream out)
            throws IOException {
        var pieces = fragments.stream().map(section).map(V2Fragment.Section::protobuf).toList();
        long length = pieces.stream().mapToLong(V2Fragment.Piece::length).sum();
        out.write(new ProtobufMessage().head(field, length).bytes());
        for (var piece : pieces) {
            piece.writeTo(out);
        }
    }
}
