package io.trireme.metrics.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.AcceptHeader;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.metrics.source.Measured;

import tools.jackson.databind.node.ObjectNode;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Responses in the form that a request accepts: JSON objects or a Table. Clients that prefer
 * protobuf also accept JSON, as they must for custom resources.
 *
 * @param includeObject present if a Table is wanted
 */
record MetricsReplies(MetricsJson json, Optional<String> includeObject) {
    private static final HttpHeaders HEADERS = HttpHeaders.of("Content-Type", "application/json");
    private static final Set<String> JSON = Set.of("application/json", "application/*", "*/*");
    private static final int CHUNK_BYTES = 32 << 10;

    /**
     * @throws ApiStatusException 406 if the request accepts neither form
     */
    static MetricsReplies of(ApiRequest request, MetricsJson json) {
        for (var range : AcceptHeader.of(request.headers()).ranges()) {
            if (JSON.contains(range.type()) && range.parameter("as").isEmpty()) {
                return new MetricsReplies(json, Optional.empty());
            }
            if (JSON.contains(range.type())
                    && range.parameter("as").equals("Table")
                    && range.parameter("g").equals("meta.k8s.io")
                    && range.parameter("v").equals("v1")) {
                return new MetricsReplies(json, Optional.of(includeObject(request)));
            }
        }
        throw new ApiStatusException(
                ApiStatus.bare(
                        406,
                        "NotAcceptable",
                        "only the following media types are accepted: application/json, application/json;as=Table;v=v1;g=meta.k8s.io"));
    }

    private static String includeObject(ApiRequest request) {
        String value = request.query().text("includeObject");
        if (!Set.of("", "None", "Metadata", "Object").contains(value)) {
            throw new ApiStatusException(
                    ApiStatus.badRequest("includeObject must be None, Metadata or Object"));
        }
        return value;
    }

    ApiReply one(Measured measured) {
        return includeObject.isPresent()
                ? list(Stream.of(measured))
                : new ApiReply.Full(200, HEADERS, (json.object(measured) + "\n").getBytes(UTF_8));
    }

    ApiReply list(Stream<Measured> items) {
        ObjectNode empty = includeObject.isPresent() ? json.table() : json.list();
        empty.putArray(includeObject.isPresent() ? "rows" : "items");
        return new ApiReply.Streaming(200, HEADERS, sink -> write(empty, items.iterator(), sink));
    }

    /** Writes the items into the array that is the last field of {@code empty}. */
    private void write(ObjectNode empty, Iterator<Measured> items, BodySink sink)
            throws IOException {
        byte[] frame = Json.write(empty);
        var chunk = new ByteArrayOutputStream();
        chunk.write(frame, 0, frame.length - "]}".length());
        while (items.hasNext()) {
            Measured item = items.next();
            chunk.write(
                    Json.write(
                            includeObject.isPresent()
                                    ? json.row(item, includeObject.get())
                                    : json.item(item)));
            if (items.hasNext()) {
                chunk.write(',');
            }
            if (chunk.size() >= CHUNK_BYTES) {
                sink.write(chunk.toByteArray());
                chunk.reset();
            }
        }
        chunk.write("]}\n".getBytes(UTF_8));
        sink.write(chunk.toByteArray());
    }
}
