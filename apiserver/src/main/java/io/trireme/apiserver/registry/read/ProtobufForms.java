package io.trireme.apiserver.registry.read;

import io.trireme.api.codec.protobuf.ObjectMessage;

import tools.jackson.databind.node.ObjectNode;

/** Trees that name their kind, written in protobuf. */
final class ProtobufForms {
    private ProtobufForms() {}

    private static ObjectMessage message(ObjectNode object) {
        return ObjectMessage.of(object)
                .orElseThrow(() ->
                        new IllegalStateException(
                                object.path("kind").asString("") + " has no protobuf form"));
    }

    /** A whole body. */
    static byte[] body(ObjectNode object) {
        return message(object).write(object);
    }

    /** The object's own bytes, as an item of a list has them. */
    static byte[] content(ObjectNode object) {
        return message(object).content(object);
    }
}
