package io.trireme.operations.addons;

import io.trireme.operations.addons.AddonStatus.Phase;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The fields of a manifest that controllers have changed in the live object. The add-on resets such
 * a field once. If the controller changes it again, the add-on leaves it to the controller, because
 * both would write for ever. Pure.
 */
final class TakenFields {
    private static final Set<String> GROUPS_WITH_WEBHOOKS =
            Set.of(
                    "admissionregistration.k8s.io",
                    "apiextensions.k8s.io",
                    "apiregistration.k8s.io");

    static final TakenFields NONE = new TakenFields(false, Set.of());

    private final boolean hasWebhooks;
    private final Set<String> takenBefore;

    /** All fields that controllers have changed, each with its manager. */
    private final Set<String> taken = new HashSet<>();

    /** Those that are left to a controller because it changed them twice. */
    private final SortedSet<String> contested = new TreeSet<>();

    private TakenFields(boolean hasWebhooks, Set<String> takenBefore) {
        this.hasWebhooks = hasWebhooks;
        this.takenBefore = takenBefore;
        taken.addAll(takenBefore);
    }

    /** Tells the operator of a healthy object that it differs from its manifest. */
    Health remark(Health health) {
        String remark = "it differs from its manifest, because " + String.join(", and ", contested);
        return contested.isEmpty() || !health.equals(Health.HEALTHY)
                ? health
                : new Health(Phase.HEALTHY, remark);
    }

    /**
     * Removes the fields that are left to controllers from the body of an apply.
     *
     * @param before from the previous apply of the same manifest
     */
    static TakenFields leave(
            Ownership ownership,
            ObjectRef object,
            JsonNode live,
            ObjectNode body,
            TakenFields before) {
        var fields = new TakenFields(GROUPS_WITH_WEBHOOKS.contains(object.group()), before.taken);
        var ownEntry = EarlierManagers.findEntry(live, ownership.fieldManager());
        JsonNode own = ownEntry.orElse(MissingNode.getInstance()).path("fieldsV1");
        for (JsonNode entry : live.at("/metadata/managedFields")) {
            String manager = EarlierManagers.manager(entry);
            if (!EarlierManagers.isCommand(manager) && !manager.equals(ownership.fieldManager())) {
                fields.visit(manager + " keeps changing ", entry.path("fieldsV1"), own, live, body);
            }
        }
        return fields;
    }

    /** A field that the add-on still owns differs because the manifest has changed. */
    private void visit(String path, JsonNode theirs, JsonNode own, JsonNode live, JsonNode body) {
        for (var child : theirs.properties()) {
            String key = child.getKey();
            String field = path + (key.startsWith("f:") ? "." : "") + key.replaceFirst("^.:", "");
            JsonNode actual = find(live, key).orElse(MissingNode.getInstance());
            JsonNode wanted = find(body, key).orElse(actual);
            if (actual.isMissingNode() || wanted.equals(actual)) {
                continue;
            }
            if (!child.getValue().isEmpty()) {
                visit(field, child.getValue(), own.path(key), actual, wanted);
            } else if (key.startsWith("f:") && !own.has(key) && body instanceof ObjectNode parent) {
                String name = key.substring(2);
                taken.add(field);
                if (isNeverReset(name, actual)) {
                    parent.remove(name);
                } else if (takenBefore.contains(field)) {
                    parent.remove(name);
                    contested.add(field);
                }
            }
        }
    }

    /** Resetting these even once would break a webhook, or let requests pass it. */
    private boolean isNeverReset(String name, JsonNode value) {
        return hasWebhooks
                && (name.equals("caBundle")
                        || (name.equals("failurePolicy") && value.asString("").equals("Fail")));
    }

    /** The field or list item that a key of {@code fieldsV1} names. */
    private static Optional<JsonNode> find(JsonNode parent, String key) {
        if (key.startsWith("f:")) {
            return parent.optional(key.substring(2));
        }
        if (!key.startsWith("k:")) {
            return Optional.empty();
        }
        JsonNode parts = JsonMapper.shared().readTree(key.substring(2));
        return parent.valueStream().filter(item -> hasKey(item, parts)).findFirst();
    }

    /** A manifest may omit a part of the key that has a default, such as a port's protocol. */
    private static boolean hasKey(JsonNode item, JsonNode parts) {
        return parts.propertyNames().stream()
                .allMatch(name -> !item.has(name) || item.get(name).equals(parts.get(name)));
    }
}
