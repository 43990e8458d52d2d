package io.trireme.benchmarks.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.protobuf.ObjectMessage;

import tools.jackson.databind.node.ObjectNode;

/** How a client talks to an API server. */
public enum Protocol {
    /** JSON over HTTP/1.1, as scripts and most clients outside Go do. */
    JSON("application/json"),
    /** Protobuf over HTTP/2, as Kubernetes' own components do. */
    PROTOBUF("application/vnd.kubernetes.protobuf");

    private final String mediaType;

    Protocol(String mediaType) {
        this.mediaType = mediaType;
    }

    public String mediaType() {
        return mediaType;
    }

    /** The request body for an object of a built-in kind, which must name that kind. */
    public byte[] encode(String json) {
        byte[] text = json.getBytes(UTF_8);
        if (this == JSON) {
            return text;
        }
        var object = (ObjectNode) Json.parse(text);
        return ObjectMessage.of(object).orElseThrow().write(object);
    }
}
