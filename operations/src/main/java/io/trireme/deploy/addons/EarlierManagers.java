package io.trireme.deploy.addons;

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
     *
     * @return empty if nothing changes
     */
    static Optional<ArrayNode> plan(Ownership ownership, ObjectRef object, JsonNode live) {
        JsonNode entries = live.at("/metadata/managedFields");
        Optional<FieldSet> own =
                entries.valueStream()
                        .filter(entry -> manager(entry).equals(ownership.fieldManager()))
                        .findFirst()
                        .map(EarlierManagers::fields);
        if (own.isEmpty()
                && (Ownership.holdsData(object)
                        || object.hasKind("Secret")
                        || object.hasKind("ConfigMap"))) {
            return Optional.empty();
        }
        ArrayNode planned = JsonNodeFactory.instance.arrayNode();
        ObjectNode adopted = null;
        for (JsonNode stored : entries) {
            var entry = (ObjectNode) stored.deepCopy();
            if (entry.has("subresource") || !isCommand(manager(entry))) {
                planned.add(entry);
            } else if (own.isPresent()) {
                FieldSet rest = fields(entry).difference(own.get());
                if (!rest.isEmpty()) {
                    planned.add(entry.set("fieldsV1", rest.toJson()));
                }
            } else if (!INSTALLERS.contains(manager(entry))) {
                planned.add(entry);
            } else if (adopted == null) {
                adopted = entry.put("manager", ownership.fieldManager()).put("operation", "Apply");
                planned.add(adopted);
            } else {
                adopted.set("fieldsV1", fields(adopted).union(fields(entry)).toJson());
            }
        }
        if (adopted != null) {
            adopted.set("fieldsV1", fields(adopted).difference(REPLICAS).toJson());
        }
        return Optional.of(planned).filter(_ -> !entries.isEmpty() && !planned.equals(entries));
    }

    /**
     * Plans the {@code managedFields} with which Helm alone has its own and the add-on's fields.
     */
    static ArrayNode giveToHelm(Ownership ownership, JsonNode live) {
        ArrayNode planned = JsonNodeFactory.instance.arrayNode();
        ObjectNode merged = planned.addObject();
        var managers = Set.of(HelmRelease.FIELD_MANAGER, ownership.fieldManager());
        for (JsonNode entry : live.at("/metadata/managedFields")) {
            if (entry.has("subresource") || !managers.contains(manager(entry))) {
                planned.add(entry);
            } else {
                FieldSet all =
                        merged.isEmpty() ? fields(entry) : fields(entry).union(fields(merged));
                merged.setAll((ObjectNode) entry).set("fieldsV1", all.toJson());
            }
        }
        merged.put("manager", HelmRelease.FIELD_MANAGER).put("operation", "Apply");
        return planned;
    }

    static String manager(JsonNode entry) {
        return entry.path("manager").asString("");
    }

    private static FieldSet fields(JsonNode entry) {
        return FieldSet.parse(
                entry.optional("fieldsV1").orElseGet(JsonNodeFactory.instance::objectNode));
    }
}
