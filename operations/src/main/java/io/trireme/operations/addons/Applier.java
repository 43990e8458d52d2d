package io.trireme.operations.addons;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.text.Sha256;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClientException;
import io.trireme.operations.addons.DynamicClient.Address;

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

    /**
     * A manifest whose kind is served.
     *
     * @param namespace the add-on's
     */
    record Target(Manifest manifest, Address address, String namespace) {
        ObjectRef object() {
            return address.object();
        }
    }

    /**
     * @param content the digest of the live object without its status
     * @param taken the {@link TakenFields} since the manifest changed
     */
    private record Seen(
            String manifest,
            String resourceVersion,
            String content,
            Health health,
            TakenFields taken) {}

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
        Optional<Seen> last = findSeen(object, manifest.digest());
        TakenFields taken = last.map(Seen::taken).orElse(TakenFields.NONE);
        if (last.filter(one -> isSettled(target, one)).isPresent()) {
            return taken.remark(Health.HEALTHY);
        }
        Optional<JsonNode> found = client.find(target.address());
        if (found.isEmpty() && appliedBefore && runsOnce(manifest)) {
            return Health.HEALTHY;
        }
        if (last.isPresent() && found.map(Applier::content).equals(last.map(Seen::content))) {
            return note(object, manifest.digest(), found.orElseThrow(), taken);
        }
        ObjectNode body = ownership.mark(manifest, object);
        if (found.isPresent()) {
            taken = TakenFields.leave(ownership, object, found.get(), body, taken);
            JsonNode managers = EarlierManagers.plan(ownership, object, found.get());
            client.setManagedFields(target.address(), found.get(), managers);
        }
        JsonNode live = apply(target, body, found.filter(_ -> !appliedBefore));
        return note(object, manifest.digest(), live, taken);
    }

    /** Returns the health of a release's object. Helm gets the fields that the add-on applied. */
    Health observe(Target target) throws InterruptedException {
        // What an apply has seen was not handed over yet.
        if (findSeen(target.object(), "").filter(one -> isSettled(target, one)).isPresent()) {
            return Health.HEALTHY;
        }
        Optional<JsonNode> live = client.find(target.address());
        if (live.isEmpty()) {
            return runsOnce(target.manifest())
                    ? Health.HEALTHY
                    : Health.failed("it is missing; repeat `trireme addon add`");
        }
        if (ownership.owns(live.get())) {
            client.setManagedFields(
                    target.address(),
                    live.get(),
                    EarlierManagers.giveToHelm(ownership, live.get()));
        }
        return note(target.object(), "", live.get(), TakenFields.NONE);
    }

    /** Remembers a live object, and returns its health. */
    private Health note(ObjectRef object, String digest, JsonNode live, TakenFields taken) {
        Health health = Health.of(object, live);
        String version = live.at("/metadata/resourceVersion").asString("");
        seen.put(object, new Seen(digest, version, content(live), health, taken));
        return taken.remark(new Causes(reader).explain(object, live, health));
    }

    private Optional<Seen> findSeen(ObjectRef object, String digest) {
        return Optional.ofNullable(seen.get(object)).filter(one -> one.manifest().equals(digest));
    }

    /**
     * @param outdated the live object, if it is from another manifest
     */
    private JsonNode apply(Target target, ObjectNode body, Optional<JsonNode> outdated)
            throws InterruptedException {
        try {
            return client.apply(target.address(), body, ownership.fieldManager());
        } catch (ApiClientException e) {
            if (e.isNotFound() && target.object().namespace().equals(target.namespace())) {
                // The add-on's namespace is never pruned, since others may use it.
                client.createNamespace(target.namespace());
            } else if (outdated.isPresent() && Validator.needsReplacing(target.object(), e)) {
                deleteJob(target, outdated.get());
            } else {
                throw e;
            }
        }
        return client.apply(target.address(), body, ownership.fieldManager());
    }

    private void deleteJob(Target target, JsonNode outdated) throws InterruptedException {
        // An invalid Job must not cost the old one.
        Address standIn = Validator.standIn(target.address());
        client.dryRun(
                standIn,
                ownership.mark(target.manifest(), standIn.object()),
                ownership.fieldManager());
        if (client.delete(target.address(), outdated, "Foreground").isPresent()) {
            // A conflict is retried, and the inventory does not record the manifest as applied.
            throw new ApiClientException(
                    ApiStatus.bare(409, "Conflict", "the earlier Job's pods have not stopped yet"));
        }
    }

    void retain(Set<ObjectRef> objects) {
        seen.keySet().retainAll(objects);
    }

    private boolean isSettled(Target target, Seen last) {
        ObjectRef object = target.object();
        var resource = new GroupResource(object.group(), target.address().plural());
        return last.health().equals(Health.HEALTHY)
                && CACHED.contains(resource)
                && reader.findVersion(resource, object.namespace(), object.name())
                        .equals(Optional.of(last.resourceVersion()));
    }

    /** A hook, or a Job that deletes itself, must not run again when it is gone. */
    private static boolean runsOnce(Manifest manifest) {
        boolean job = manifest.written().hasKind("Job.batch");
        return ((job || manifest.written().hasKind("Pod")) && Hook.of(manifest).runsAt(".+"))
                || (job && manifest.tree().at("/spec/ttlSecondsAfterFinished").isNumber());
    }

    private static String content(JsonNode live) {
        var copy = (ObjectNode) live.deepCopy();
        copy.remove("status");
        copy.withObjectProperty("metadata").remove(List.of("resourceVersion", "managedFields"));
        return Sha256.hex(Json.write(copy));
    }
}
