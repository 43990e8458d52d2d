package io.trireme.operations.addons;

import io.trireme.api.apply.FieldSet;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;
import java.util.Set;

/**
 * The takeover of fields from the programs that installed an object before the add-on did.
 * Server-side apply removes a field that a manifest drops only if no other manager owns it. Pure.
 */
final class EarlierManagers {
    /** These apply whole manifests, so the add-on's manifest replaces theirs. */
    private static final Set<String> INSTALLERS =
            Set.of("helm", "kubectl", "kubectl-client-side-apply", "kubectl-last-applied");

    /** A manifest that omits this field must not scale an adopted workload down to 1. */
    private static final FieldSet REPLICAS =
            FieldSet.parse(JsonMapper.shared().readTree("{\"f:spec\": {\"f:replicas\": {}}}"));

    private static final FieldSet NONE = fields(JsonNodeFactory.instance.objectNode());

    private EarlierManagers() {}

    /** Whether a manager acts for a person, and not as a controller. */
    static boolean isCommand(String manager) {
        return manager.equals("helm")
                || manager.startsWith("kubectl")
                || manager.equals("before-first-apply");
    }

    /**
     * Plans the {@code managedFields} to write before an apply. Commands lose the fields that they
     * share with the add-on. When the add-on adopts an object, it also gets the other fields of its
     * installer, unless they may be data or a Namespace's protections.
     */
    static JsonNode plan(Ownership ownership, ObjectRef object, JsonNode live) {
        JsonNode entries = live.at("/metadata/managedFields");
        Optional<FieldSet> own =
                findEntry(live, ownership.fieldManager()).map(EarlierManagers::fields);
        if (own.isPresent()) {
            return takeFromCommands(entries, own.get());
        }
        return Ownership.holdsData(object)
                        || object.hasKind("Secret")
                        || object.hasKind("ConfigMap")
                ? entries
                : merge(entries, INSTALLERS, ownership.fieldManager(), REPLICAS);
    }

    /**
     * Plans the {@code managedFields} with which Helm alone has its own and the add-on's fields.
     */
    static ArrayNode giveToHelm(Ownership ownership, JsonNode live) {
        var managers = Set.of(HelmRelease.FIELD_MANAGER, ownership.fieldManager());
        return merge(live.at("/metadata/managedFields"), managers, HelmRelease.FIELD_MANAGER, NONE);
    }

    private static ArrayNode takeFromCommands(JsonNode entries, FieldSet own) {
        ArrayNode planned = JsonNodeFactory.instance.arrayNode();
        for (JsonNode entry : entries) {
            if (entry.has("subresource") || !isCommand(manager(entry))) {
                planned.add(entry);
                continue;
            }
            FieldSet rest = fields(entry).difference(own);
            if (!rest.isEmpty()) {
                planned.addObject().setAll((ObjectNode) entry).set("fieldsV1", rest.toJson());
            }
        }
        return planned;
    }

    /** Replaces the entries of some managers with one apply of their heir. */
    private static ArrayNode merge(
            JsonNode entries, Set<String> managers, String heir, FieldSet except) {
        ArrayNode planned = JsonNodeFactory.instance.arrayNode();
        ObjectNode merged = JsonNodeFactory.instance.objectNode();
        for (JsonNode entry : entries) {
            if (entry.has("subresource") || !managers.contains(manager(entry))) {
                planned.add(entry);
            } else {
                FieldSet all = fields(entry).union(fields(merged)).difference(except);
                merged.setAll((ObjectNode) entry).set("fieldsV1", all.toJson());
                merged.put("manager", heir).put("operation", "Apply");
            }
        }
        return merged.isEmpty() ? planned : planned.add(merged);
    }

    static Optional<JsonNode> findEntry(JsonNode live, String manager) {
        JsonNode entries = live.at("/metadata/managedFields");
        return entries.valueStream().filter(entry -> manager(entry).equals(manager)).findFirst();
    }

    static String manager(JsonNode entry) {
        return entry.path("manager").asString("");
    }

    private static FieldSet fields(JsonNode entry) {
        return FieldSet.parse(
                entry.optional("fieldsV1").orElseGet(JsonNodeFactory.instance::objectNode));
    }
}
