package io.trireme.deploy.addons;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.text.Sha256;
import io.trireme.apiserver.ObjectReader;
import io.trireme.deploy.addons.DynamicClient.Resource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The applier of single objects. It sends none that is as its last apply left it. */
final class Applier {
    /** The resources that the watch cache has under their own name. */
    private static final Set<GroupResource> CACHED =
            BuiltInKinds.definitions().stream()
                    .filter(one -> one.verbs().contains("watch"))
                    .filter(one -> BuiltInKinds.storageKind(one.kind()).equals(one.kind()))
                    .map(ResourceDefinition::groupResource)
                    .collect(Collectors.toUnmodifiableSet());

    private final Ownership ownership;
    private final DynamicClient client;
    private final ObjectReader reader;
    private final Map<ObjectRef, Seen> seen = new HashMap<>();

    /** A manifest whose kind is served. */
    record Target(Manifest manifest, Resource resource, ObjectRef object) {}

    /**
     * @param content the digest of the live object without its status
     */
    private record Seen(String manifest, String resourceVersion, String content, Health health) {}

    Applier(Ownership ownership, DynamicClient client, ObjectReader reader) {
        this.ownership = ownership;
        this.client = client;
        this.reader = reader;
    }

    /**
     * @param appliedBefore whether the inventory records an apply of this very manifest
     */
    Health ensure(Target target, boolean appliedBefore) throws InterruptedException {
        Manifest manifest = target.manifest();
        ObjectRef object = target.object();
        Optional<Seen> last =
                Optional.ofNullable(seen.get(object))
                        .filter(one -> one.manifest().equals(manifest.digest()));
        if (last.filter(one -> isSettled(target, one)).isPresent()) {
            return Health.HEALTHY;
        }
        Optional<JsonNode> found = client.find(target.resource(), object);
        if (found.isEmpty() && appliedBefore && deletesItself(target)) {
            return Health.HEALTHY;
        }
        boolean unchanged =
                last.isPresent() && found.map(Applier::content).equals(last.map(Seen::content));
        JsonNode live =
                unchanged
                        ? found.orElseThrow()
                        : client.apply(
                                target.resource(),
                                object,
                                ownership.mark(manifest, object),
                                ownership.fieldManager());
        Health health = Health.of(object, live);
        String version = live.at("/metadata/resourceVersion").asString("");
        seen.put(object, new Seen(manifest.digest(), version, content(live), health));
        return health.equals(Health.HEALTHY)
                ? health
                : new Causes(reader)
                        .find(object, live)
                        .map(cause -> new Health(health.phase(), health.message() + ": " + cause))
                        .orElse(health);
    }

    void retain(Set<ObjectRef> objects) {
        seen.keySet().retainAll(objects);
    }

    private boolean isSettled(Target target, Seen last) {
        ObjectRef object = target.object();
        GroupResource resource = target.resource().of(object);
        return last.health().equals(Health.HEALTHY)
                && CACHED.contains(resource)
                && reader.findVersion(resource, object.namespace(), object.name())
                        .equals(Optional.of(last.resourceVersion()));
    }

    /** Such a Job would otherwise run again and again. */
    private static boolean deletesItself(Target target) {
        return target.object().hasKind("Job.batch")
                && target.manifest().tree().at("/spec/ttlSecondsAfterFinished").isNumber();
    }

    private static String content(JsonNode live) {
        var copy = (ObjectNode) live.deepCopy();
        copy.remove("status");
        copy.withObjectProperty("metadata").remove(List.of("resourceVersion", "managedFields"));
        return Sha256.hex(Json.write(copy));
    }
}
