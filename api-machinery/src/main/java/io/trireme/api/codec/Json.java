package io.trireme.api.codec;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * JSON without a schema. Reading is strict: one value, nothing after it, no deeper than {@link
 * #DEPTH_MAX}, in UTF-8.
 */
public final class Json {
    /** Objects and lists inside each other. Kubernetes stops at 10,000; no known kind needs 100. */
    public static final int DEPTH_MAX = 500;

    /** The limit for a list, a watch event or a review, which adds levels around an object. */
    public static final int WRAPPED_DEPTH_MAX = DEPTH_MAX + 16;

    private static final int NAME_BYTES_MAX = StreamReadConstraints.DEFAULT_MAX_NAME_LEN;

    static final String TOO_DEEP = "exceeded max depth";
    static final String EMPTY = "the JSON text is empty";

    /**
     * The parts of Jackson's messages that quote a token, which may be a secret, or its settings.
     */
    private static final Pattern NOT_FOR_CLIENTS =
            Pattern.compile(
                    "(?<=Unrecognized token) '[^']*'| \\([^(]*(\\[Source|Feature).*|: enable `.*");

    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
                    .streamWriteConstraints(
                            StreamWriteConstraints.builder()
                                    .maxNestingDepth(WRAPPED_DEPTH_MAX)
                                    .build())
                    // Kubernetes accepts neither UTF-16 nor a byte order mark.
                    .disable(JsonFactory.Feature.CHARSET_DETECTION)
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
     * @throws ApiStatusException 400 with the parser's reason and position
     */
    public static JsonNode parse(byte[] body) {
        return parseNotingDuplicates(body).value();
    }

    /** As {@link #parse}, and tells the fields that were given twice. */
    public static ParsedTree parseNotingDuplicates(byte[] body) {
        return read(body, Json::readTree);
    }

    /** A client's JSON with U+FFFD in place of bytes that are not UTF-8, as Kubernetes reads it. */
    public static byte[] asUtf8(byte[] body) {
        for (byte one : body) {
            if (one < 0) {
                return new String(body, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8);
            }
        }
        return body;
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
     * Java clients could not read it. An object that has one stays writable.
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
        try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), body)) {
            T value = reader.apply(parser);
            if (parser.nextToken() != null) {
                throw new StreamReadException(parser, "Unexpected second value");
            }
            return value;
        } catch (StreamConstraintsException tooMuch) {
            if (tooMuch.getOriginalMessage().startsWith("Name length")) {
                return read(withLongNames(factory), body, reader);
            }
            throw malformed(limitReached(tooMuch));
        } catch (JacksonException refused) {
            throw malformed(describe(refused));
        }
    }

    /** Jackson's message with its position. */
    private static String describe(JacksonException fault) {
        String problem = NOT_FOR_CLIENTS.matcher(fault.getOriginalMessage()).replaceAll("");
        var at = fault.getLocation();
        return at == null
                ? problem
                : "line " + at.getLineNr() + ", column " + at.getColumnNr() + ": " + problem;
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

    private static String limitReached(StreamConstraintsException tooMuch) {
        String message = tooMuch.getOriginalMessage();
        return message.contains("nesting depth") ? TOO_DEEP : message;
    }

    static ApiStatusException malformed(String message) {
        return new ApiStatusException(ApiStatus.badRequest(message));
    }
}
