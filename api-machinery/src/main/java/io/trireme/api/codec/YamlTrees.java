package io.trireme.api.codec;

import io.trireme.api.status.ApiStatusException;
import io.trireme.common.text.TextFiles;

import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;

/**
 * YAML 1.1 to a JSON tree. The values of aliases are copied, up to {@link #ALIASED_NODES_MAX} and
 * {@link #ALIASED_CHARACTERS_MAX} in a body.
 */
public final class YamlTrees {
    /** Keeps a few lines of nested aliases from growing to gigabytes. */
    public static final int ALIASED_NODES_MAX = 100_000;

    /** The aliases of a long text share it in the tree, but not in the tree's JSON. */
    private static final int ALIASED_CHARACTERS_MAX = 8 << 20;

    /** The message for a file with several documents. */
    public static final String SECOND_DOCUMENT =
            "the file has a second document, but must have only one";

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final String MERGE = "<<";

    /** The ends of SnakeYAML's messages that repeat more than one character of the input. */
    private static final Pattern QUOTED_INPUT =
            Pattern.compile("(?s)(, but found:|(?<=tag handle)) .*");

    private final Parser parser;
    private final StrictErrors duplicates = new StrictErrors();
    private final Map<String, Built> anchors = new HashMap<>();
    private final Set<String> open = new HashSet<>();
    private ObjIntConsumer<ObjectNode> mappings = (_, _) -> {};
    private int nodes;
    private int aliasedNodes;
    private long characters;
    private long aliasedCharacters;

    /** The line of the last value that was begun. */
    private int lastLine = 1;

    /** A value, how many values are in it, and the length of its scalars. */
    private record Built(JsonNode value, int nodes, long characters) {}

    private YamlTrees(String text) {
        parser = new ParserImpl(new YamlScanner(text));
    }

    /**
     * Reads one document; an empty one is null. Of keys given twice the last holds.
     *
     * @throws ApiStatusException 400 with the bare reason, which begins with {@code yaml: }
     */
    public static ParsedTree parse(byte[] body) {
        return parse(body, "the body", YamlTrees::firstDocument);
    }

    /**
     * As {@link #parse}, for a configuration file: a second document that is not empty is an error.
     */
    public static ParsedTree parseFile(byte[] file) {
        return parse(file, "the file", YamlTrees::onlyDocument);
    }

    private static ParsedTree parse(
            byte[] bytes, String name, Function<YamlTrees, JsonNode> reader) {
        String text;
        try {
            text = TextFiles.decode(bytes, name);
        } catch (IOException e) {
            throw malformed(e.getMessage());
        }
        YamlTrees trees = new YamlTrees(YamlTabs.toSpaces(text));
        try {
            return new ParsedTree(reader.apply(trees), trees.duplicates.list());
        } catch (YAMLException | ApiStatusException refused) {
            throw malformed(trees.locate(refused, text));
        }
    }

    /**
     * Reads all documents of a file of manifests. Each is a mapping; empty ones are skipped. A key
     * that is given twice is an error, since it usually means that a {@code ---} is missing.
     *
     * @param lines receives each mapping, at any depth, with its first line
     * @throws ApiStatusException 400, with a message that begins with {@code line N}
     */
    public static List<ObjectNode> parseAll(String text, ObjIntConsumer<ObjectNode> lines) {
        YamlTrees trees = new YamlTrees(YamlTabs.toSpaces(text));
        trees.mappings = lines;
        var documents = new ArrayList<ObjectNode>();
        try {
            trees.parser.getEvent();
            while (!trees.parser.checkEvent(Event.ID.StreamEnd)) {
                trees.parser.getEvent();
                int line = trees.parser.peekEvent().getStartMark().getLine() + 1;
                JsonNode value = trees.value(trees.parser.getEvent(), 0);
                trees.parser.getEvent();
                if (!trees.duplicates.list().isEmpty()) {
                    throw malformed(trees.duplicates.list().getFirst());
                } else if (value instanceof ObjectNode document) {
                    documents.add(document);
                } else if (!value.isNull()) {
                    throw malformed("line " + line + ": the document is not a mapping");
                }
            }
            return documents;
        } catch (YAMLException | ApiStatusException refused) {
            throw Json.malformed(trees.locate(refused, text));
        }
    }

    /** SnakeYAML's message with its position, but without its excerpt, which may hold a secret. */
    public static String describe(YAMLException fault) {
        if (!(fault instanceof MarkedYAMLException marked) || marked.getProblemMark() == null) {
            return fault.getMessage();
        }
        String problem =
                position(marked.getProblemMark())
                        + ": "
                        + QUOTED_INPUT.matcher(marked.getProblem()).replaceFirst("");
        return marked.getContextMark() == null
                ? problem
                : "%s (%s at %s)"
                        .formatted(problem, marked.getContext(), position(marked.getContextMark()));
    }

    private static String position(Mark mark) {
        return "line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1);
    }

    /** Describes a fault, beginning with its line. */
    private String locate(RuntimeException fault, String text) {
        if (fault instanceof ReaderException refused) {
            int first = text.indexOf(refused.getCodePoint());
            return "line "
                    + text.substring(0, first + 1).lines().count()
                    + ": "
                    + fault.getMessage();
        }
        String reason =
                fault instanceof YAMLException yaml
                        ? describe(yaml)
                        : fault.getMessage().replaceFirst("^yaml: ", "");
        return reason.startsWith("line ") ? reason : "line " + lastLine + ": " + reason;
    }

    /** Duplicate keys as one refusal. */
    public static String unmarshalErrors(Iterable<String> duplicates) {
        return "yaml: unmarshal errors:\n  " + String.join("\n  ", duplicates);
    }

    static ApiStatusException malformed(String what) {
        return Json.malformed("yaml: " + what);
    }

    /** As in Kubernetes, the rest of a request's body is not read. */
    private JsonNode firstDocument() {
        parser.getEvent();
        return parser.checkEvent(Event.ID.StreamEnd) ? NODES.nullNode() : nextDocument();
    }

    private JsonNode onlyDocument() {
        JsonNode found = firstDocument();
        while (!parser.checkEvent(Event.ID.StreamEnd)) {
            int line = parser.peekEvent().getStartMark().getLine() + 1;
            JsonNode next = nextDocument();
            if (found.isNull()) {
                found = next;
            } else if (!next.isNull()) {
                throw malformed("line " + line + ": " + SECOND_DOCUMENT);
            }
        }
        return found;
    }

    private JsonNode nextDocument() {
        parser.getEvent();
        JsonNode value = value(parser.getEvent(), 0);
        parser.getEvent();
        return value;
    }

    private JsonNode value(Event event, int depth) {
        lastLine = event.getStartMark().getLine() + 1;
        if (depth > Json.DEPTH_MAX) {
            throw Json.malformed(Json.TOO_DEEP);
        }
        if (event instanceof AliasEvent alias) {
            return aliased(alias.getAnchor());
        }
        String anchor = ((NodeEvent) event).getAnchor();
        int before = nodes++;
        long charactersBefore = characters;
        if (anchor != null) {
            open.add(anchor);
        }
        JsonNode value =
                switch (event) {
                    case ScalarEvent scalar -> scalar(scalar);
                    case SequenceStartEvent _ -> sequence(depth);
                    case MappingStartEvent _ -> mapping(depth);
                    default -> throw new IllegalStateException("event " + event);
                };
        if (value instanceof ObjectNode mapping) {
            mappings.accept(mapping, event.getStartMark().getLine() + 1);
        }
        if (anchor != null) {
            open.remove(anchor);
            anchors.put(anchor, new Built(value, nodes - before, characters - charactersBefore));
        }
        return value;
    }

    private JsonNode aliased(String anchor) {
        if (open.contains(anchor)) {
            throw malformed("an alias is inside its own anchor");
        }
        Built built = anchors.get(anchor);
        if (built == null) {
            throw malformed("unknown anchor; quote a value that begins with *");
        }
        aliasedNodes += built.nodes();
        nodes += built.nodes();
        aliasedCharacters += built.characters();
        characters += built.characters();
        if (aliasedNodes > ALIASED_NODES_MAX || aliasedCharacters > ALIASED_CHARACTERS_MAX) {
            throw malformed("document contains excessive aliasing");
        }
        // An anchor may hold aliases, so it can be deeper than its text.
        Json.requireReadable(built.value());
        return built.value().deepCopy();
    }

    private JsonNode scalar(ScalarEvent scalar) {
        characters += scalar.getValue().length();
        String tag = "!".equals(scalar.getTag()) ? null : scalar.getTag();
        return YamlScalars.resolve(tag, scalar.getValue(), scalar.isPlain());
    }

    private ArrayNode sequence(int depth) {
        ArrayNode array = NODES.arrayNode();
        while (!parser.checkEvent(Event.ID.SequenceEnd)) {
            array.add(value(parser.getEvent(), depth + 1));
        }
        parser.getEvent();
        return array;
    }

    private ObjectNode mapping(int depth) {
        ObjectNode object = NODES.objectNode();
        ObjectNode merged = NODES.objectNode();
        while (!parser.checkEvent(Event.ID.MappingEnd)) {
            Event keyEvent = parser.getEvent();
            boolean merge =
                    keyEvent instanceof ScalarEvent scalar
                            && scalar.isPlain()
                            && scalar.getValue().equals(MERGE);
            JsonNode key = value(keyEvent, depth + 1);
            Event valueEvent = parser.getEvent();
            JsonNode value = value(valueEvent, depth + 1);
            if (merge) {
                merge(value, merged);
            } else {
                put(object, key, value, valueEvent.getStartMark().getLine() + 1);
            }
        }
        parser.getEvent();
        merged.properties().forEach(field -> object.putIfAbsent(field.getKey(), field.getValue()));
        return object;
    }

    private void put(ObjectNode object, JsonNode key, JsonNode value, int line) {
        if (key.isContainer() || key.isNull()) {
            throw malformed("line " + line + ": a key must be text, a number or a boolean");
        }
        String name = key.asString();
        if (object.has(name)) {
            String shown = key.isString() ? NODES.stringNode(name).toString() : name;
            duplicates.add("line " + line + ": key " + shown + " already set in map");
        }
        object.set(name, value);
    }

    private static void merge(JsonNode value, ObjectNode merged) {
        if (value instanceof ObjectNode object) {
            object.properties()
                    .forEach(field -> merged.putIfAbsent(field.getKey(), field.getValue()));
        } else if (value instanceof ArrayNode array
                && array.valueStream().allMatch(JsonNode::isObject)) {
            array.forEach(one -> merge(one, merged));
        } else {
            throw malformed("map merge requires map or sequence of maps as the value");
        }
    }
}
