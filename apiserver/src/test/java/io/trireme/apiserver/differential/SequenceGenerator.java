package io.trireme.apiserver.differential;

import io.trireme.apiserver.differential.Step.Verb;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The generator of a seed's {@link Sequence}. No step depends on a server's response. */
final class SequenceGenerator {
    private static final int STEPS = 10;
    private static final List<String> MANAGERS = List.of("a", "a", "b", "kubectl");
    private static final JsonNode DATA = Resources.yaml("sequences.yaml");
    private static final List<JsonNode> TEMPLATES = DATA.get("subjects").valueStream().toList();
    private static final List<JsonNode> SAMPLES =
            Sample.read("objects.yaml").stream()
                    .filter(sample -> !DATA.get("excluded").has(sample.kind()))
                    .map(SequenceGenerator::subject)
                    .toList();

    private final Random random;
    private final String name;
    private final JsonNode subject;

    private SequenceGenerator(int seed) {
        // Close seeds give Random similar first values.
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        name = "s" + seed;
        subject = seed % 3 == 0 ? SAMPLES.get(seed / 3 % SAMPLES.size()) : pick(TEMPLATES);
    }

    static Sequence generate(int seed) {
        var generator = new SequenceGenerator(seed);
        var steps = new ArrayList<Step>();
        steps.add(
                generator.write(generator.pick(List.of(Verb.CREATE, Verb.APPLY, Verb.APPLY)), ""));
        while (steps.size() < STEPS) {
            steps.add(generator.next(steps));
        }
        return new Sequence(steps);
    }

    private static JsonNode subject(Sample sample) {
        ObjectNode subject = sample.object().objectNode();
        subject.putObject("versions").set(sample.collection(), sample.object());
        var subresources = subject.putArray("subresources");
        if (sample.subresources().contains("status")) {
            subresources.add("/status");
        }
        return subject;
    }

    private Step next(List<Step> earlier) {
        var subresources = subject.path("subresources").valueStream().toList();
        String subresource =
                !subresources.isEmpty() && chance(25) ? pick(subresources).asString() : "";
        if (subresource.equals("/scale")) {
            return write(
                    pick(List.of(Verb.APPLY, Verb.FORCED_APPLY, Verb.MERGE_PATCH, Verb.REPLACE)),
                    subresource);
        }
        if (chance(8)) {
            return pick(earlier);
        }
        if (chance(2)) {
            return write(Verb.DELETE, "");
        }
        var verbs =
                chance(62)
                        ? List.of(Verb.APPLY, Verb.FORCED_APPLY, Verb.FORCED_APPLY)
                        : List.of(
                                Verb.MERGE_PATCH,
                                Verb.STRATEGIC_PATCH,
                                Verb.JSON_PATCH,
                                Verb.REPLACE,
                                Verb.UPDATE);
        // An update sends the last response back, which may be in another version.
        Verb verb = pick(verbs);
        return write(
                verb == Verb.UPDATE && subject.has("converted") ? Verb.REPLACE : verb, subresource);
    }

    private Step write(Verb verb, String subresource) {
        var version = pick(List.copyOf(subject.get("versions").properties()));
        if (subresource.equals("/status") && version.getKey().startsWith("/apis/example.org/")) {
            return customStatus(verb, version.getKey(), version.getValue());
        }
        JsonNode body = subresource.equals("/scale") ? scale() : body(verb, version.getValue());
        return new Step(verb, pick(MANAGERS), version.getKey() + "/" + name, subresource, body);
    }

    /** Leaves the metadata alone, because Kubernetes before 1.36 would change its owners. */
    private Step customStatus(Verb wanted, String collection, JsonNode template) {
        Verb verb = wanted == Verb.REPLACE || wanted == Verb.JSON_PATCH ? Verb.UPDATE : wanted;
        JsonNode body = body(verb, template);
        body.withObjectProperty("metadata").retain("name");
        return new Step(verb, pick(MANAGERS), collection + "/" + name, "/status", body);
    }

    private JsonNode body(Verb verb, JsonNode template) {
        return switch (verb) {
            case CREATE, REPLACE -> sometimesClientSide(object(template, 0));
            case APPLY, FORCED_APPLY -> {
                ObjectNode config = object(template, chance(8) ? 20 : 0);
                yield chance(8) ? config.retain("apiVersion", "kind", "metadata") : config;
            }
            case MERGE_PATCH, STRATEGIC_PATCH, UPDATE -> {
                ObjectNode patch = object(template, 25);
                if (chance(6)) {
                    patch.withObjectProperty("metadata").putArray("managedFields").addObject();
                }
                yield patch;
            }
            case JSON_PATCH -> jsonPatch(object(template, 0));
            case DELETE -> DATA.get("deleteOptions");
        };
    }

    private ObjectNode object(JsonNode template, int nullPercent) {
        var expansion = new Template(random, pick(List.of(0, 30, 50, 50, 80)), nullPercent);
        var object = (ObjectNode) expansion.expand(template);
        object.set(
                "metadata",
                ((ObjectNode) expansion.expand(DATA.get("metadata"))).put("name", name));
        return object;
    }

    private JsonNode scale() {
        JsonNode scale = new Template(random, 0, 0).expand(DATA.get("scale"));
        scale.withObjectProperty("metadata").put("name", name);
        return scale;
    }

    private ObjectNode sometimesClientSide(ObjectNode object) {
        if (chance(25)) {
            String applied = object.toString();
            object.withObject("/metadata/annotations")
                    .put("kubectl.kubernetes.io/last-applied-configuration", applied);
        }
        return object;
    }

    /** Adds or removes one field of the object, up to three levels down. */
    private JsonNode jsonPatch(ObjectNode object) {
        object.remove(List.of("apiVersion", "kind"));
        object.withObjectProperty("metadata").remove("name");
        object.withObject("/metadata/labels");
        var path = new StringBuilder();
        JsonNode value = object;
        for (int depth = 2 + random.nextInt(2);
                depth > 0 && !value.properties().isEmpty();
                depth--) {
            var field = pick(List.copyOf(value.properties()));
            path.append('/').append(field.getKey().replace("/", "~1"));
            value = field.getValue();
        }
        var patch = object.arrayNode();
        patch.addObject()
                .put("op", chance(60) ? "add" : "remove")
                .put("path", path.toString())
                .set("value", value);
        return patch;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
