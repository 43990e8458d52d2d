package io.trireme.store.etcd;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.handler.codec.http.HttpResponseStatus;

import java.io.IOException;
import java.util.Objects;

/** Messages and errors in the JSON of etcd 3.5's gateway. */
final class GatewayJson {
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
    private static final JsonFormat.Parser STRICT = JsonFormat.parser();
    private static final JsonFormat.Parser LENIENT = STRICT.ignoringUnknownFields();

    /** The parser's messages quote the value that it rejects. */
    private static final int DESCRIPTION_LENGTH_MAX = 256;

    private GatewayJson() {}

    /**
     * Ignores unknown fields, but rejects an unknown name of an enum value.
     *
     * @throws StatusRuntimeException if the text is not such a message
     */
    static Message parse(String json, Message prototype) {
        try {
            return merge(STRICT, json, prototype.newBuilderForType());
        } catch (InvalidProtocolBufferException _) {
            return parseWithUnknownFields(json, prototype);
        }
    }

    private static Message parseWithUnknownFields(String json, Message prototype) {
        try {
            Message message = merge(LENIENT, json, prototype.newBuilderForType());
            requireKnownEnums(
                    (Struct) merge(STRICT, json, Struct.newBuilder()),
                    prototype.getDescriptorForType());
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw invalid(e.getMessage());
        }
    }

    private static Message merge(JsonFormat.Parser parser, String json, Message.Builder builder)
            throws InvalidProtocolBufferException {
        parser.merge(json, builder);
        return builder.build();
    }

    /** The lenient parser skips these names, which would turn a misspelt GREATER into EQUAL. */
    private static void requireKnownEnums(Struct object, Descriptor type) {
        object.getFieldsMap()
                .forEach((name, value) -> {
                    for (FieldDescriptor field : type.getFields()) {
                        if (name.equals(field.getName()) || name.equals(field.getJsonName())) {
                            requireKnownEnums(value, field);
                        }
                    }
                });
    }

    private static void requireKnownEnums(Value value, FieldDescriptor field) {
        if (value.hasListValue()) {
            value.getListValue().getValuesList().forEach(each -> requireKnownEnums(each, field));
        } else if (value.hasStructValue() && field.getType() == FieldDescriptor.Type.MESSAGE) {
            requireKnownEnums(value.getStructValue(), field.getMessageType());
        } else if (value.hasStringValue()
                && field.getType() == FieldDescriptor.Type.ENUM
                && field.getEnumType().findValueByName(value.getStringValue()) == null) {
            throw invalid(
                    "unknown value \"%s\" for enum %s"
                            .formatted(value.getStringValue(), field.getEnumType().getFullName()));
        }
    }

    static StatusRuntimeException invalid(String description) {
        return Status.INVALID_ARGUMENT
                .withDescription(
                        description.substring(
                                0, Math.min(description.length(), DESCRIPTION_LENGTH_MAX)))
                .asRuntimeException();
    }

    static void print(Message message, Appendable out) throws IOException {
        PRINTER.appendTo(message, out);
    }

    /** Prints one line of a stream. */
    static void printResult(Message message, Appendable out) throws IOException {
        out.append("{\"result\":");
        print(message, out);
        out.append("}\n");
    }

    /** The body of a failed unary call. */
    static String error(Status status) {
        return "{\"error\":%1$s,\"code\":%2$d,\"message\":%1$s}"
                .formatted(description(status), status.getCode().value());
    }

    /** The last line of a failed stream. */
    static String streamError(Status status) {
        HttpResponseStatus http = httpStatus(status);
        return "{\"error\":{\"grpc_code\":%d,\"http_code\":%d,\"message\":%s,\"http_status\":\"%s\"}}\n"
                .formatted(
                        status.getCode().value(),
                        http.code(),
                        description(status),
                        http.reasonPhrase());
    }

    private static String description(Status status) {
        try {
            return PRINTER.print(
                    StringValue.of(Objects.requireNonNullElse(status.getDescription(), "")));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a string cannot be printed", e);
        }
    }

    static HttpResponseStatus httpStatus(Status status) {
        return switch (status.getCode()) {
            case OK -> HttpResponseStatus.OK;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE ->
                    HttpResponseStatus.BAD_REQUEST;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case CANCELLED -> HttpResponseStatus.REQUEST_TIMEOUT;
            case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
        };
    }
}
