package io.trireme.apiserver.registry.write;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.admission.AdmissionChain;
import io.trireme.apiserver.registry.admission.AdmissionRequest.Operation;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.object.Trees;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/**
 * The removal of finalizers and owner references from a custom object whose conversion webhook
 * fails. Both are the same in all versions, so the stored form is changed directly. An operator
 * that was uninstalled typically leaves both behind, its finalizers and its dead webhook.
 */
final class UnconvertedRelease {
    private static final List<String> HOLDS = List.of("finalizers", "ownerReferences");

    private UnconvertedRelease() {}

    /** The object to store; empty if the change does anything but such a removal. */
    static Optional<ObjectNode> plan(
            WriteContext context,
            Updating.Change change,
            StoredObject live,
            AdmissionChain admission)
            throws InterruptedException {
        var before = live.tree();
        // The change needs the requested version, of which only the metadata is known.
        var bare = before.deepCopy().retain("kind", "metadata");
        bare.put("apiVersion", context.resource().definition().kind().groupVersion().toString());
        context.resource().rules().applyDefaults(bare);
        ObjectNode changed;
        try {
            changed = change.apply(bare).object();
        } catch (ApiStatusException _) {
            // The change needs more than metadata; the caller reports the webhook's failure.
            return Optional.empty();
        }
        Preconditions.requireVersion(context, changed, live.revision());
        if (!onlyReleases(bare, changed)) {
            return Optional.empty();
        }
        var after = before.deepCopy();
        HOLDS.forEach(field -> ObjectMeta.copy(changed, after, field));
        var request = context.admission(Operation.UPDATE, Optional.of(after), Optional.of(before));
        // A mutation cannot be validated without the requested version.
        if (admission.admit(request) && !onlyReleases(before, after)) {
            return Optional.empty();
        }
        admission.judge(request);
        return Optional.of(after);
    }

    private static boolean onlyReleases(ObjectNode before, ObjectNode after) {
        return Trees.same(rest(before), rest(after))
                && HOLDS.stream()
                        .allMatch(field -> items(before, field).containsAll(items(after, field)))
                && HOLDS.stream()
                        .anyMatch(field -> !items(after, field).containsAll(items(before, field)));
    }

    private static List<JsonNode> items(ObjectNode object, String field) {
        return object.path("metadata").path(field).valueStream().toList();
    }

    private static ObjectNode rest(ObjectNode object) {
        var rest = object.deepCopy();
        ObjectMeta.of(rest).remove(HOLDS);
        return rest;
    }
}
