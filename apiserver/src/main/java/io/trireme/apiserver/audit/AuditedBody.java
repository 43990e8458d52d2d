package io.trireme.apiserver.audit;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.YamlTrees;
import io.trireme.api.codec.protobuf.Envelope;
import io.trireme.api.codec.protobuf.ObjectMessage;
import io.trireme.api.codec.protobuf.ProtobufFormatException;
import io.trireme.api.status.ApiStatusException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;

/** The body of a request or response as it was sent. A backend's thread decodes it. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record AuditedBody(String mediaType, byte[] bytes, boolean tooLarge) {
    static final int BYTES_MAX = 1 << 20;
    static final AuditedBody NONE = new AuditedBody("", new byte[0], false);
    static final AuditedBody TOO_LARGE = new AuditedBody("", new byte[0], true);

    static AuditedBody of(String mediaType, byte[] bytes) {
        return bytes.length > BYTES_MAX ? TOO_LARGE : new AuditedBody(mediaType, bytes, false);
    }

    /** The object or patch; empty if the body is neither, which Kubernetes does not log either. */
    Optional<JsonNode> decode() {
        if (bytes.length == 0) {
            return Optional.empty();
        }
        try {
            Optional<JsonNode> tree;
            if (mediaType.equals("application/vnd.kubernetes.protobuf")) {
                tree = decodeProtobuf();
            } else if (mediaType.endsWith("yaml")) {
                tree = Optional.of(YamlTrees.parse(bytes).value());
            } else if (mediaType.isEmpty() || mediaType.endsWith("json")) {
                tree = Optional.of(Json.parseWrapped(bytes));
            } else {
                tree = Optional.empty();
            }
            return tree.filter(value -> value.isObject() || value.isArray());
        } catch (ApiStatusException | ProtobufFormatException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private Optional<JsonNode> decodeProtobuf() {
        var envelope = Envelope.open(bytes);
        var object =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("kind", envelope.kind())
                        .put("apiVersion", envelope.apiVersion());
        return ObjectMessage.of(object)
                .map(message -> object.setAll(message.read(envelope.content())));
    }

    /** Removes managedFields from an object, the items of a list, or the rows of a table. */
    static void removeManagedFields(JsonNode object) {
        if (object.path("metadata") instanceof ObjectNode metadata) {
            metadata.remove("managedFields");
        }
        object.path("items").forEach(AuditedBody::removeManagedFields);
        object.path("rows").forEach(row -> removeManagedFields(row.path("object")));
    }
}
