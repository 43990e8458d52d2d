package io.trireme.api.codec;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/**
 * JSON without a schema. Reading is strict: one value, nothing after it, no deeper than {@link
 * #DEPTH_MAX}; bytes that are not UTF-8 become U+FFFD, as in Kubernetes.
 */
public final class Json {
    /** Objects and lists inside each other. Kubernetes stops at 10,000; no known kind needs 100. */
    public static final int DEPTH_MAX = 500;

    /** The limit for a list, a watch event or a review, which adds levels around an object. */
    public static final int WRAPPED_DEPTH_MAX = DEPTH_MAX + 16;

    private static final int NAME_BYTES_MAX = StreamReadConstraints.DEFAULT_MAX_NAME_LEN;

    static final String TOO_DEEP = "exceeded max depth";

    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
                    .streamWriteConstraints(
                            StreamWriteConstraints.builder()
                                    .maxNestingDepth(WRAPPED_DEPTH_MAX)
                                    .build())
                    // As Go escapes control characters.
                    .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                    .build();

    private static final JsonFactory WRAPPED_FACTORY =
            FACTORY.rebuild()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(WRAPPED_DEPTH_MAX)
                                    .build())
                    .build();
    private static final JsonMapper MAPPER = JsonMapper.builder(FACTORY).build();

    private Json() {}

    /**
     * Reads one value; of fields given twice the last holds.
     *
     * @throws ApiStatusException 400 with the bare reason, e.g. {@code unexpected end of JSON
     *     input}; callers that say more of the request word it anew
     */
    public static JsonNode parse(byte[] body) {
        return parseNotingDuplicates(body).value();
    }

    /** As {@link #parse}, and tells the fields that were given twice. */
    public static ParsedTree parseNotingDuplicates(byte[] body) {
        return read(body, Json::readTree);
    }

    /** As {@link #parse}, for a list, a table or a review that may hold the deepest object. */
    public static JsonNode parseWrapped(byte[] body) {
        return read(WRAPPED_FACTORY, body, Json::readTree).value();
    }

    /**
     * Reads a stored object that will only be written in protobuf. The field sets of its managed
     * fields, a third of a pod, stay JSON there, so they are not parsed.
     */
    public static JsonNode parseForProtobuf(byte[] stored) {
        return read(
                stored,
                parser -> {
                    parser.nextToken();
                    return new TreeReader(parser, new Position(), new StrictErrors())
                            .readCopyingFieldSets(stored);
                });
    }

    private static ParsedTree readTree(JsonParser parser) {
        StrictErrors errors = new StrictErrors();
        parser.nextToken();
        JsonNode value = new TreeReader(parser, new Position(), errors).read();
        return new ParsedTree(value, errors.list());
    }

    /** Compact, in the order of the fields, UTF-8. */
    public static byte[] write(JsonNode value) {
        return MAPPER.writeValueAsBytes(
                value instanceof ObjectNode ? new TreeWriter(value) : value);
    }

    /**
     * Rejects a tree whose JSON {@link #parse} would reject. Protobuf, YAML, patches and managed
     * fields can all produce one.
     *
     * @throws ApiStatusException 400
     */
    public static void requireReadable(JsonNode value) {
        requireReadable(value, 1);
    }

    private static void requireReadable(JsonNode value, int depth) {
        if (!value.isContainer()) {
            return;
        }
        if (depth > DEPTH_MAX) {
            throw malformed(TOO_DEEP);
        }
        for (JsonNode child : value) {
            requireReadable(child, depth + 1);
        }
    }

    /**
     * Rejects a change that gives an object a name which Jackson's default limit excludes, so that
     * older servers and other Java clients could not read it. An object that has one stays
     * writable.
     *
     * @throws ApiStatusException 400
     */
    public static void requireShortNames(JsonNode before, JsonNode after) {
        if (hasLongName(after) && !hasLongName(before)) {
            throw malformed(
                    "a field name, map key or list key has more than " + NAME_BYTES_MAX + " bytes");
        }
    }

    private static boolean hasLongName(JsonNode value) {
        for (String name : value.propertyNames()) {
            // A character takes at most three bytes.
            if (name.length() > NAME_BYTES_MAX / 3
                    && name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
                return true;
            }
        }
        for (JsonNode child : value) {
            if (child.isContainer() && hasLongName(child)) {
                return true;
            }
        }
        return false;
    }

    /** Parses a whole body with {@code reader} and checks that nothing follows. */
    static <T> T read(byte[] body, Function<JsonParser, T> reader) {
        return read(FACTORY, body, reader);
    }

    private static <T> T read(JsonFactory factory, byte[] body, Function<JsonParser, T> reader) {
        if (!startsAsUtf8(body)) {
            throw malformed(JsonSyntax.fault(body).orElse("invalid encoding"));
        }
        try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), body)) {
            return readWhole(parser, reader, body);
        } catch (StreamConstraintsException tooMuch) {
            if (tooMuch.getOriginalMessage().startsWith("Name length")) {
                return read(withLongNames(factory), body, reader);
            }
            throw malformed(limitReached(tooMuch));
        } catch (JacksonException refused) {
            return readAgain(factory, body, reader, refused);
        }
    }

    /**
     * Each call creates a factory, because a shared one would keep the names in its symbol table.
     */
    private static JsonFactory withLongNames(JsonFactory factory) {
        return factory.rebuild()
                .streamReadConstraints(
                        factory.streamReadConstraints()
                                .rebuild()
                                .maxNameLength(Integer.MAX_VALUE)
                                .build())
                .build();
    }

    private static <T> T readAgain(
            JsonFactory factory,
            byte[] body,
            Function<JsonParser, T> reader,
            JacksonException refused) {
        var fault = JsonSyntax.fault(body);
        if (fault.isPresent()) {
            throw malformed(fault.get());
        }
        // Well formed but for bytes that are not UTF-8: decoding to text replaces them.
        String text = new String(body, StandardCharsets.UTF_8);
        try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), text)) {
            return readWhole(parser, reader, body);
        } catch (JacksonException again) {
            again.addSuppressed(refused);
            throw malformed(again.getOriginalMessage());
        }
    }

    private static <T> T readWhole(JsonParser parser, Function<JsonParser, T> reader, byte[] body) {
        T value = reader.apply(parser);
        if (parser.nextToken() != null) {
            throw malformed(JsonSyntax.fault(body).orElse("more than one value"));
        }
        return value;
    }

    private static String limitReached(StreamConstraintsException tooMuch) {
        String message = tooMuch.getOriginalMessage();
        return message.contains("nesting depth") ? TOO_DEEP : message;
    }

    /** The parser would take UTF-16 or a byte order mark; Kubernetes does not. */
    private static boolean startsAsUtf8(byte[] body) {
        for (int i = 0; i < Math.min(4, body.length); i++) {
            int b = body[i] & 0xff;
            if (b == 0 || (i == 0 && (b == 0xef || b >= 0xfe))) {
                return false;
            }
        }
        return body.length > 0;
    }

    static ApiStatusException malformed(String message) {
        return new ApiStatusException(ApiStatus.badRequest(message));
    }
}
