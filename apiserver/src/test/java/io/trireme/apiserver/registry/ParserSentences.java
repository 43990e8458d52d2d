package io.trireme.apiserver.registry;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.regex.Pattern;

/**
 * The sentences of JSON and YAML parsers in a Status. Go's differ from Jackson's and SnakeYAML's.
 */
final class ParserSentences {
    private static final Pattern GO =
            Pattern.compile(
                    "(invalid character '|unexpected end of JSON input|yaml: line \\d|yaml: mapping values|json: cannot unmarshal \\w+ into Go value of type struct \\{ APIVersion).*");
    private static final Pattern OURS =
            Pattern.compile(
                    "((yaml: )?line \\d+, column \\d+: |the JSON text is empty|expected an object, but found).*");

    private ParserSentences() {}

    static boolean areIn(String recorded) {
        return GO.matcher(recorded).find();
    }

    /** The Status with each message cut off where the parser's sentence begins. */
    static JsonNode removed(JsonNode status) {
        JsonNode copy = status.deepCopy();
        for (JsonNode parent : copy.findParents("message")) {
            String message = GO.matcher(parent.path("message").asString()).replaceFirst("");
            ((ObjectNode) parent).put("message", OURS.matcher(message).replaceFirst(""));
        }
        return copy;
    }
}
