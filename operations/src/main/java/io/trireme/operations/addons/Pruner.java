package io.trireme.operations.addons;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;
import io.trireme.operations.addons.AddonStore.Entry;
import io.trireme.operations.addons.AddonStore.Spec;
import io.trireme.operations.addons.AddonStore.State;
import io.trireme.operations.addons.DynamicClient.Address;
import io.trireme.operations.addons.Ownership.Decision;
import io.trireme.operations.addons.Ownership.Fate;

import tools.jackson.databind.JsonNode;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The check of an object that has left the manifests, which the plan and the controller share. */
record Pruner(String addon, Spec spec, DynamicClient client, ObjectReader reader) {
    private static final GroupResource CLAIMS = new GroupResource("", "persistentvolumeclaims");
    private static final GroupResource SETS = new GroupResource("apps", "statefulsets");

    static final Comparator<Entry> ORDER =
            Comparator.comparing((Entry one) -> Stage.of(one.object())).reversed();

    record Leftover(Address address, JsonNode live, Decision decision) {}

    /** Returns nothing if the object is gone. */
    Optional<Leftover> inspect(Entry entry, Map<String, State> others) throws InterruptedException {
        ObjectRef object = entry.object();
        Optional<Address> address = client.locateInAnyVersion(entry.apiVersion(), object, "");
        // If its kind has changed its scope, the name belongs to another object.
        if (address.filter(one -> one.object().equals(object)).isEmpty()) {
            return Optional.empty();
        }
        return client.find(address.get())
                .map(live -> new Leftover(address.get(), live, decide(object, live, others)));
    }

    private Decision decide(ObjectRef object, JsonNode live, Map<String, State> others) {
        var ownership = new Ownership(addon, spec.releaseNamespace());
        String namespace = object.namespace();
        List<JsonNode> claims =
                Ownership.withOwningSets(
                        reader.stream(CLAIMS, namespace).toList(),
                        reader.stream(SETS, namespace).toList());
        Decision decision = ownership.planPrune(object, live, others, claims, spec.deleteData());
        // A chart's Secret may hold the only copy of a password.
        boolean kept = spec.isChart() && object.hasKind("Secret") && !spec.deleteData();
        return kept && decision.fate() == Fate.DELETE
                ? new Decision(Fate.KEEP, "it may hold a password; --delete-data deletes it")
                : decision;
    }
}
