package io.trireme.operations.addons;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.config.ConfigException;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;

/** The parser of one file: YAML documents or JSON objects, any of which may be a List. */
final class ManifestText {
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    private final String file;
    private final IdentityHashMap<JsonNode, Integer> lines = new IdentityHashMap<>();
    private final List<Manifest> manifests = new ArrayList<>();

    private ManifestText(String file) {
        this.file = file;
    }

    /**
     * @throws ConfigException with the file and line
     */
    static List<Manifest> parse(String file, String text) {
        var parser = new ManifestText(file);
        for (ObjectNode document : parser.documents(text)) {
            parser.add(document, 1);
        }
        return parser.manifests;
    }

    /** Parses one document of a chart. Charts repeat keys, of which Helm takes the last. */
    static List<Manifest> parseRendered(String template, String document) {
        var parser = new ManifestText(template);
        try {
            if (YamlTrees.parse(document.getBytes(UTF_8)).value() instanceof ObjectNode object) {
                if (object.at("/metadata/generateName").isString()) {
                    // The plan needs a name for it.
                    var metadata = object.withObjectProperty("metadata");
                    metadata.putIfAbsent("name", metadata.get("generateName"));
                }
                parser.add(object, 0);
            }
        } catch (ApiStatusException e) {
            throw new ConfigException(template + ": " + e.getMessage(), e);
        }
        return parser.manifests;
    }

    private List<ObjectNode> documents(String text) {
        if (text.stripLeading().startsWith("{")) {
            try {
                return readJson(text);
            } catch (JacksonException e) {
                // Other files may be YAML in flow style.
                if (file.toLowerCase(Locale.ROOT).endsWith(".json")) {
                    int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
                    throw new ConfigException(file + ":" + line + ": " + e.getOriginalMessage(), e);
                }
            }
        }
        try {
            return YamlTrees.parseAll(text, lines::put);
        } catch (ApiStatusException e) {
            throw new ConfigException(
                    file
                            + ":"
                            + e.getMessage()
                                    .replaceFirst("^line ", "")
                                    .replaceFirst("^(\\d+), column ", "$1:"),
                    e);
        }
    }

    private List<ObjectNode> readJson(String text) {
        var documents = new ArrayList<ObjectNode>();
        try (JsonParser parser = JSON.createParser(text)) {
            // Jackson creates an object's node when it reaches the opening brace.
            var nodes =
                    new JsonNodeFactory() {
                        @Override
                        public ObjectNode objectNode() {
                            ObjectNode object = super.objectNode();
                            lines.put(object, parser.currentTokenLocation().getLineNr());
                            return object;
                        }
                    };
            while (parser.nextToken() == JsonToken.START_OBJECT) {
                documents.add((ObjectNode) JSON.reader(nodes).readTree(parser));
            }
            if (parser.hasCurrentToken()) {
                throw new StreamReadException(parser, "the document is not an object");
            }
        }
        return documents;
    }

    private void add(ObjectNode object, int outerLine) {
        int line = lines.getOrDefault(object, outerLine);
        String kind = object.path("kind").asString("");
        JsonNode items = object.path("items");
        if (!kind.equals("List") && !(kind.endsWith("List") && items.isArray())) {
            if (!object.isEmpty()) {
                manifests.add(Manifest.of(file, line, object));
            }
            return;
        }
        if (!items.isArray() && object.hasNonNull("items")) {
            throw new ConfigException(file + ":" + line + ": items must be a list");
        }
        for (JsonNode element : items) {
            if (!(element instanceof ObjectNode item)) {
                throw new ConfigException(file + ":" + line + ": each item must be an object");
            }
            if (!kind.equals("List") && !item.has("kind")) {
                item.put("kind", kind.substring(0, kind.length() - "List".length()));
                item.putIfAbsent("apiVersion", object.get("apiVersion"));
            }
            add(item, line);
        }
    }
}
