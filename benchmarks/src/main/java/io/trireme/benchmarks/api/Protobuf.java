package io.trireme.benchmarks.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.protobuf.ObjectMessage;

import tools.jackson.databind.node.ObjectNode;

/** The encoding of all measured requests, which Kubernetes' own components use too. */
public final class Protobuf {
    static final String MEDIA_TYPE = "application/vnd.kubernetes.protobuf";

    private Protobuf() {}

    /** The request body for an object of a built-in kind, which must name that kind. */
    public static byte[] encode(String json) {
        var object = (ObjectNode) Json.parse(json.getBytes(UTF_8));
        return ObjectMessage.of(object).orElseThrow().write(object);
    }
}
