package io.trireme.apiserver.differential;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Random;

/**
 * The expansion of the templates in {@code sequences.yaml}, which describes their syntax.
 *
 * @param presentPercent the chance that an optional field or item is present
 * @param nullPercent the chance that an optional field that is not present is null instead
 */
record Template(Random random, int presentPercent, int nullPercent) {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    JsonNode expand(JsonNode template) {
        if (template.has("$one")) {
            JsonNode choices = template.get("$one");
            return expand(choices.get(random.nextInt(choices.size())));
        }
        if (template.has("$some")) {
            var items = new ArrayList<JsonNode>();
            for (JsonNode item : template.get("$some")) {
                if (chance(presentPercent)) {
                    items.add(expand(item));
                }
            }
            Collections.shuffle(items, random);
            return NODES.arrayNode().addAll(items);
        }
        if (template.isArray()) {
            var items = NODES.arrayNode();
            template.forEach(item -> items.add(expand(item)));
            return items;
        }
        return template.isObject() ? expandFields(template) : template;
    }

    private JsonNode expandFields(JsonNode template) {
        var object = NODES.objectNode();
        template.forEachEntry((name, value) -> {
            if (!name.startsWith("~")) {
                object.set(name, expand(value));
            } else if (chance(presentPercent)) {
                object.set(name.substring(1), expand(value));
            } else if (chance(nullPercent)) {
                object.putNull(name.substring(1));
            }
        });
        return object;
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
