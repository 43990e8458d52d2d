package io.trireme.apiserver.differential;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Dry runs of a custom resource whose strings have formats and CEL rules, from texts.yaml. */
final class TextEdits {
    private static final JsonNode TEXTS = Resources.yaml("texts.yaml");
    private static final String ALPHABET = TEXTS.get("alphabet").asString();
    private static final int PER_REQUEST = 10;

    private TextEdits() {}

    static Request storeDefinition() {
        ObjectNode properties = JsonNodeFactory.instance.objectNode();
        for (String format : TEXTS.get("formats").propertyNames()) {
            addList(properties, format).put("format", format);
        }
        TEXTS.get("rules")
                .forEachEntry((name, rule) ->
                        addList(properties, name)
                                .putArray("x-kubernetes-validations")
                                .addObject()
                                .put("rule", "!" + rule.get("if").asString())
                                .put("messageExpression", rule.get("show").asString()));
        String definition =
                """
                {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
                 "metadata": {"name": "texts.example.org"},
                 "spec": {"group": "example.org", "scope": "Cluster", "names": {"plural": "texts", "kind": "Text"},
                  "versions": [{"name": "v1", "served": true, "storage": true,
                   "schema": {"openAPIV3Schema": {"type": "object", "properties": %s}}}]}}
                """
                        .formatted(properties);
        return new Request(
                "POST",
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                false,
                definition);
    }

    /** Returns the schema of the list's strings. */
    private static ObjectNode addList(ObjectNode properties, String name) {
        return properties
                .putObject(name)
                .put("type", "array")
                .put("maxItems", PER_REQUEST)
                .putObject("items")
                .put("type", "string")
                .put("maxLength", 100);
    }

    /**
     * @param count of requests for each format and rule
     */
    static List<Request> requests(Random random, int count) {
        var requests = new ArrayList<Request>();
        for (int i = 0; i < count; i++) {
            TEXTS.get("formats")
                    .forEachEntry((name, texts) -> requests.add(request(name, texts, random)));
            TEXTS.get("rules")
                    .forEachEntry(
                            (name, rule) -> requests.add(request(name, rule.get("texts"), random)));
        }
        return requests;
    }

    private static Request request(String field, JsonNode texts, Random random) {
        ObjectNode object =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("apiVersion", "example.org/v1")
                        .put("kind", "Text");
        object.putObject("metadata").put("name", "x");
        var list = object.putArray(field);
        for (int i = 0; i < PER_REQUEST; i++) {
            list.add(damaged(texts.get(random.nextInt(texts.size())).asString(), random));
        }
        return new Request("POST", "/apis/example.org/v1/texts", true, object.toString());
    }

    private static String damaged(String text, Random random) {
        var damaged = new StringBuilder(text);
        for (int i = random.nextInt(3); i >= 0; i--) {
            int at = random.nextInt(damaged.length() + 1);
            int end = Math.min(damaged.length(), at + random.nextInt(2));
            String inserted =
                    random.nextInt(4) == 0
                            ? ""
                            : String.valueOf(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
            damaged.replace(at, end, inserted);
        }
        return damaged.toString();
    }
}
