package io.trireme.apiserver.http;

import io.trireme.api.codec.IndentedJson;
import io.trireme.api.codec.Json;
import io.trireme.api.codec.protobuf.ObjectMessage;
import io.trireme.apiserver.AcceptHeader;
import io.trireme.apiserver.AcceptHeader.MediaRange;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.PrettyPrint;
import io.trireme.apiserver.YamlText;

import tools.jackson.databind.node.ObjectNode;

import java.util.Arrays;
import java.util.Optional;

/** Replies that hold one object that is not stored: a Status, a review, a discovery document. */
public final class ObjectReplies {
    private static final String JSON = "application/json";
    private static final String PROTOBUF = "application/vnd.kubernetes.protobuf";
    private static final String YAML = "application/yaml";

    private ObjectReplies() {}

    /**
     * In the form that the client prefers; JSON if the object has no form in protobuf. To whoever
     * takes no form that there is, Kubernetes tells it in JSON for people.
     *
     * @param object names its kind
     */
    public static ApiReply.Full of(int status, ObjectNode object, ApiRequest request) {
        var chosen = chosen(request);
        if (chosen.isEmpty()) {
            return reply(status, JSON, IndentedJson.of(Json.write(object)));
        }
        if (chosen.get().type().equals(YAML)) {
            return reply(status, YAML, YamlText.write(object));
        }
        Optional<ObjectMessage> message =
                chosen.get().type().equals(PROTOBUF) ? ObjectMessage.of(object) : Optional.empty();
        return message.isPresent()
                ? reply(status, PROTOBUF, message.get().write(object))
                : reply(status, JSON, json(object, PrettyPrint.wanted(request, chosen.get())));
    }

    private static ApiReply.Full reply(int status, String type, byte[] body) {
        return new ApiReply.Full(status, HttpHeaders.of("Content-Type", type), body);
    }

    /** The most wanted range that asks for the object as it is. */
    private static Optional<MediaRange> chosen(ApiRequest request) {
        return AcceptHeader.of(request.headers()).ranges().stream()
                .filter(range -> range.parameter("as").isEmpty())
                .filter(range ->
                        switch (range.type()) {
                            case JSON, YAML, PROTOBUF, "application/*", "*/*" -> true;
                            case String _ -> false;
                        })
                .findFirst();
    }

    /** Compact with a newline at the end, or laid out for people. */
    private static byte[] json(ObjectNode object, boolean pretty) {
        byte[] json = Json.write(object);
        if (pretty) {
            return IndentedJson.of(json);
        }
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }
}
