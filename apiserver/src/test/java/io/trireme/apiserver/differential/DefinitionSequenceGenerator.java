package io.trireme.apiserver.differential;

import io.trireme.apiserver.differential.DefinitionStep.Action;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * The generator of a seed's changes to one CustomResourceDefinition, mixed with writes and watches
 * of its objects. No step depends on a server's response, and any step may be left out.
 */
final class DefinitionSequenceGenerator {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final JsonNode DATA = Resources.yaml("definitions.yaml");
    private static final int STEPS = 24;
    private static final String SPEC = "/schema/openAPIV3Schema/properties/spec";

    static final List<String> VERSIONS = List.of("v1beta1", "v1", "v2");
    static final List<String> FIELDS = List.copyOf(DATA.get("fields").propertyNames());
    static final String SELECTOR = "spec.color=red";

    private final Random random;
    private final List<ObjectNode> versions = new ArrayList<>();

    /** A few of the fields, so that changes and writes meet. */
    private final List<String> fields;

    private DefinitionSequenceGenerator(int seed) {
        // Close seeds give Random similar first values.
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        fields = List.of("size", "color", pick(FIELDS), pick(FIELDS));
    }

    static List<DefinitionStep> generate(int seed) {
        var generator = new DefinitionSequenceGenerator(seed);
        var steps = new ArrayList<DefinitionStep>();
        steps.add(generator.install());
        steps.add(generator.write(Action.CREATE));
        while (steps.size() < STEPS) {
            steps.add(generator.next());
        }
        return steps;
    }

    private DefinitionStep install() {
        var version = NODES.objectNode().put("name", pick(VERSIONS)).put("served", true);
        var root = version.put("storage", true).withObject("/schema/openAPIV3Schema");
        root.put("type", "object")
                .withObject("/properties")
                .set("status", DATA.at("/statusSchemas/0"));
        version.withObject(SPEC).put("type", "object");
        for (String field : fields) {
            version.withObject(SPEC + "/properties")
                    .set(field, DATA.get("fields").get(field).at("/schemas/0"));
        }
        versions.add(version.set("subresources", pick(DATA.get("subresources"))));
        if (chance(60)) {
            addVersion();
        }
        return define();
    }

    private DefinitionStep next() {
        int kind = random.nextInt(100);
        if (kind < 30) {
            change();
            return define();
        }
        if (kind < 37) {
            var action =
                    pick(
                            List.of(
                                    Action.FORGET_STORED_VERSIONS,
                                    Action.REINSTALL,
                                    Action.SWITCH_CONVERSION,
                                    Action.SWITCH_CONVERSION));
            return new DefinitionStep(action, "", "", NODES.objectNode());
        }
        if (kind < 44) {
            return new DefinitionStep(
                    Action.WATCH, version(), chance(40) ? SELECTOR : "", NODES.objectNode());
        }
        return write(
                pick(
                        List.of(
                                Action.CREATE,
                                Action.APPLY,
                                Action.APPLY,
                                Action.PATCH,
                                Action.PATCH,
                                Action.PATCH,
                                Action.PATCH,
                                Action.REWRITE,
                                Action.REWRITE,
                                Action.PATCH_STATUS,
                                Action.PATCH_SCALE,
                                Action.DELETE)));
    }

    private DefinitionStep define() {
        ArrayNode list = NODES.arrayNode().addAll(versions);
        return new DefinitionStep(Action.DEFINE, "", "", list.deepCopy());
    }

    private void change() {
        var one = pick(versions);
        switch (random.nextInt(16)) {
            case 0 -> addVersion();
            case 1 ->
                    versions.removeIf(
                            other -> other.equals(one) && !one.get("storage").asBoolean());
            case 2, 3 ->
                    versions.forEach(other ->
                            other.put("storage", other.get("name").equals(one.get("name"))));
            case 4 -> one.put("served", !one.get("served").asBoolean());
            case 5 -> one.put("deprecated", !one.path("deprecated").asBoolean(false));
            case 6 -> one.set("subresources", pick(DATA.get("subresources")));
            case 7 ->
                    one.withObject("/schema/openAPIV3Schema/properties")
                            .set("status", pick(DATA.get("statusSchemas")));
            case 8 ->
                    inSomeVersions(version ->
                            version.set(
                                    "selectableFields",
                                    DATA.get("selectableFields")
                                            .get(version.get("name").asString())));
            case 9 -> changeSpec((ObjectNode) pick(DATA.get("specs")));
            default -> changeField(pick(fields));
        }
    }

    private void addVersion() {
        String name = pick(VERSIONS);
        if (versions.stream().noneMatch(one -> one.get("name").asString().equals(name))) {
            versions.add(
                    pick(versions)
                            .deepCopy()
                            .put("name", name)
                            .put("served", true)
                            .put("storage", false)
                            .without("selectableFields"));
        }
    }

    private void changeSpec(ObjectNode keywords) {
        inSomeVersions(
                version -> version.withObject(SPEC).retain("type", "properties").setAll(keywords));
    }

    private void changeField(String field) {
        JsonNode schema = pick(DATA.get("fields").get(field).get("schemas"));
        boolean removed = chance(20);
        inSomeVersions(version -> {
            var properties = version.withObject(SPEC + "/properties");
            if (removed) {
                properties.remove(field);
                version.withObject(SPEC).remove("x-kubernetes-validations");
                version.remove("selectableFields");
            } else {
                properties.set(field, schema);
            }
        });
    }

    private void inSomeVersions(Consumer<ObjectNode> change) {
        (chance(50) ? versions : List.of(pick(versions))).forEach(change);
    }

    private DefinitionStep write(Action wanted) {
        // Kubernetes stores replicas that the schema does not declare, until the next write.
        boolean hasReplicas =
                versions.stream().allMatch(one -> one.at(SPEC + "/properties").has("size"));
        Action action = wanted == Action.PATCH_SCALE && !hasReplicas ? Action.PATCH : wanted;
        var body = NODES.objectNode();
        switch (action) {
            case CREATE, APPLY, PATCH -> {
                for (String field : fields) {
                    JsonNode value = pick(DATA.get("fields").get(field).get("values"));
                    // Nulls in an apply are an accepted difference.
                    boolean sent = action != Action.APPLY || !value.toString().contains("null");
                    if (sent && chance(action == Action.PATCH ? 30 : 60)) {
                        body.withObject("/spec").set(field, value);
                    }
                }
                if (chance(25)) {
                    body.withObject("/metadata/labels").put("a", pick(List.of("b", "c")));
                }
            }
            case PATCH_STATUS -> body.set("status", pick(DATA.get("statuses")));
            case PATCH_SCALE -> body.withObject("/spec").put("replicas", random.nextInt(7));
            default -> {}
        }
        return new DefinitionStep(action, version(), chance(75) ? "a" : "b", body);
    }

    private String version() {
        return pick(versions).get("name").asString();
    }

    private JsonNode pick(JsonNode choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
