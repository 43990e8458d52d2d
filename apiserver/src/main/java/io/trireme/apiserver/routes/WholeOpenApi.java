package io.trireme.apiserver.routes;

import io.trireme.api.Lazy;
import io.trireme.api.openapi.MergedOpenApi;
import io.trireme.api.openapi.V2Document;
import io.trireme.api.openapi.V2Fragment;
import io.trireme.apiserver.BodySink;

import tools.jackson.databind.node.ObjectNode;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.util.Arrays;
import java.util.List;

/**
 * The OpenAPI v2 document of the built-in kinds, the custom resources and the aggregated servers
 * together. It is assembled once for all callers, and streamed from compressed fragments.
 */
final class WholeOpenApi {
    private static final int CHUNK_BYTES = 64 << 10;

    private final OpenApiSource own;

    // Guarded by this; null before the first request.
    private Base base;
    private Whole whole;

    /** The built-in kinds merged with the aggregated servers. */
    private record Base(List<ObjectNode> others, V2Document document) {}

    private record Whole(Base base, List<V2Fragment> custom, Form json, Form protobuf) {}

    /** Writes the document in one syntax. */
    private interface Encoder {
        void writeTo(OutputStream out) throws IOException;
    }

    /** The document in one syntax. */
    static final class Form {
        private final Encoder encoder;
        private final Lazy<String> tag = new Lazy<>(this::digest);

        private Form(Encoder encoder) {
            this.encoder = encoder;
        }

        String tag() {
            return tag.get();
        }

        private String digest() {
            var digest = EntityTag.newDigest();
            try {
                encoder.writeTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return EntityTag.of(digest);
        }

        void writeTo(BodySink sink) throws IOException {
            var out = new BufferedOutputStream(new SinkStream(sink), CHUNK_BYTES);
            encoder.writeTo(out);
            out.flush();
        }
    }

    private static final class SinkStream extends OutputStream {
        private final BodySink sink;

        SinkStream(BodySink sink) {
            this.sink = sink;
        }

        @Override
        public void write(int b) throws IOException {
            sink.write(new byte[] {(byte) b});
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            sink.write(Arrays.copyOfRange(bytes, from, from + length));
        }
    }

    WholeOpenApi(OpenApiSource own) {
        this.own = own;
    }

    /**
     * @param others as {@code Aggregation.openApiV2} has them
     * @param custom as {@link OpenApiSource#customV2} has them
     */
    @SuppressWarnings("ReferenceEquality") // the base is another object when it has changed
    synchronized Form find(List<ObjectNode> others, List<V2Fragment> custom, boolean protobuf) {
        if (base == null || !base.others().equals(others)) {
            base =
                    new Base(
                            others,
                            V2Document.of(
                                    others.isEmpty()
                                            ? own.v2()
                                            : MergedOpenApi.v2(own.v2(), others)));
        }
        if (whole == null || whole.base() != base || !whole.custom().equals(custom)) {
            var document = base.document().with(custom);
            whole =
                    new Whole(
                            base,
                            custom,
                            new Form(document::writeJson),
                            new Form(document::writeProtobuf));
        }
        return protobuf ? whole.protobuf() : whole.json();
    }
}
