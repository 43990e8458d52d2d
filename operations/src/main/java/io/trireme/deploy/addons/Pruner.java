package io.trireme.deploy.addons;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;
import io.trireme.deploy.addons.AddonStore.Entry;
import io.trireme.deploy.addons.AddonStore.Spec;
import io.trireme.deploy.addons.AddonStore.State;
import io.trireme.deploy.addons.DynamicClient.Resource;
import io.trireme.deploy.addons.Ownership.Decision;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The check of an object that has left the manifests, which the plan and the controller share. */
record Pruner(String addon, Spec spec, DynamicClient client, ObjectReader reader) {
    private static final GroupResource CLAIMS = new GroupResource("", "persistentvolumeclaims");
    private static final GroupResource SETS = new GroupResource("apps", "statefulsets");

    record Leftover(Resource resource, JsonNode live, Decision decision) {}

    /** Returns nothing if the object is gone. */
    Optional<Leftover> inspect(Entry entry, Map<String, State> others) throws InterruptedException {
        ObjectRef object = entry.object();
        Optional<Resource> resource = client.findInAnyVersion(entry.apiVersion(), object);
        if (resource.isEmpty()) {
            return Optional.empty();
        }
        return client.find(resource.get(), object)
                .map(live -> new Leftover(resource.get(), live, decide(object, live, others)));
    }

    private Decision decide(ObjectRef object, JsonNode live, Map<String, State> others) {
        Decision decision =
                new Ownership(addon, spec.releaseNamespace())
                        .planPrune(
                                object,
                                live,
                                others,
                                claims(object.namespace()),
                                spec.deleteData());
        // A chart's Secret may hold the only copy of a password.
        return spec.source().startsWith(AddonStatus.CHART)
                        && !spec.deleteData()
                        && object.hasKind("Secret")
                        && decision.fate() == Ownership.Fate.DELETE
                ? new Decision(
                        Ownership.Fate.KEEP, "it may hold a password; --delete-data deletes it")
                : decision;
    }

    private List<JsonNode> claims(String namespace) {
        return Ownership.withOwningSets(
                reader.stream(CLAIMS, namespace).toList(), reader.stream(SETS, namespace).toList());
    }
}
