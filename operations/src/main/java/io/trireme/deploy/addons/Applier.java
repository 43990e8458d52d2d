package io.trireme.deploy.addons;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.text.Sha256;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClientException;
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

    /**
     * A manifest whose kind is served.
     *
     * @param namespace the add-on's
     */
    record Target(Manifest manifest, Resource resource, String namespace) {
        ObjectRef object() {
            return manifest.ref(resource.namespaced(), namespace);
        }

        /** Whether an apply failed because a Job's template cannot be changed. */
        boolean needsReplacing(ApiClientException e) {
            return object().hasKind("Job.batch")
                    && e.isInvalid()
                    && e.getMessage().contains("field is immutable");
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
            TakenFields.Result taken) {}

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
            return last.get().taken().remark(Health.HEALTHY);
        }
        Optional<JsonNode> found = client.find(target.resource(), object);
        if (found.isEmpty() && appliedBefore && runsOnce(target)) {
            return Health.HEALTHY;
        }
        boolean unchanged =
                last.isPresent() && found.map(Applier::content).equals(last.map(Seen::content));
        TakenFields.Result taken = last.map(Seen::taken).orElse(TakenFields.Result.NONE);
        JsonNode live;
        if (unchanged) {
            live = found.orElseThrow();
        } else {
            ObjectNode body = ownership.mark(manifest, object);
            if (found.isPresent()) {
                taken = TakenFields.leave(ownership, object, found.get(), body, taken.taken());
                takeOverFields(target, found.get());
            }
            live = apply(target, body, found.filter(_ -> !appliedBefore));
        }
        Health health = Health.of(object, live);
        String version = live.at("/metadata/resourceVersion").asString("");
        seen.put(object, new Seen(manifest.digest(), version, content(live), health, taken));
        return taken.remark(new Causes(reader).explain(object, live, health));
    }

    private void takeOverFields(Target target, JsonNode live) throws InterruptedException {
        var planned = EarlierManagers.plan(ownership, target.object(), live);
        if (planned.isPresent()) {
            client.setManagedFields(target.resource(), target.object(), live, planned.get());
        }
    }

    /**
     * @param outdated the live object, if it is from another manifest
     */
    private JsonNode apply(Target target, ObjectNode body, Optional<JsonNode> outdated)
            throws InterruptedException {
        try {
            return send(target, body);
        } catch (ApiClientException e) {
            if (outdated.isEmpty() || !target.needsReplacing(e)) {
                throw e;
            }
        }
        // An invalid Job must not cost the old one.
        ObjectRef standIn = Validator.standIn(target.object());
        client.dryRun(
                target.resource(),
                standIn,
                ownership.mark(target.manifest(), standIn),
                ownership.fieldManager());
        client.deleteInForeground(target.resource(), target.object(), outdated.get());
        if (client.find(target.resource(), target.object()).isPresent()) {
            // A conflict is retried, and the inventory does not record the manifest as applied.
            throw new ApiClientException(
                    ApiStatus.bare(409, "Conflict", "the earlier Job's pods have not stopped yet"));
        }
        return send(target, body);
    }

    /** Creates the add-on's namespace if needed. That is never pruned, since others may use it. */
    private JsonNode send(Target target, ObjectNode body) throws InterruptedException {
        ObjectRef object = target.object();
        try {
            return client.apply(target.resource(), object, body, ownership.fieldManager());
        } catch (ApiClientException e) {
            if (!e.isNotFound() || !object.namespace().equals(target.namespace())) {
                throw e;
            }
        }
        client.createNamespace(target.namespace());
        return client.apply(target.resource(), object, body, ownership.fieldManager());
    }

    /** Returns the health of a release's object. Helm gets the fields that the add-on applied. */
    Health observe(Target target) throws InterruptedException {
        ObjectRef object = target.object();
        // What an apply has seen was not handed over yet.
        Optional<Seen> last =
                Optional.ofNullable(seen.get(object)).filter(one -> one.manifest().isEmpty());
        if (last.filter(one -> isSettled(target, one)).isPresent()) {
            return Health.HEALTHY;
        }
        Optional<JsonNode> live = client.find(target.resource(), object);
        if (live.isEmpty()) {
            return runsOnce(target)
                    ? Health.HEALTHY
                    : Health.failed("it is missing; repeat `trireme addon add`");
        }
        if (ownership.owns(live.get())) {
            client.setManagedFields(
                    target.resource(),
                    object,
                    live.get(),
                    EarlierManagers.giveToHelm(ownership, live.get()));
        }
        Health health = Health.of(object, live.get());
        seen.put(
                object,
                new Seen(
                        "",
                        live.get().at("/metadata/resourceVersion").asString(""),
                        "",
                        health,
                        TakenFields.Result.NONE));
        return new Causes(reader).explain(object, live.get(), health);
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

    /** A hook, or a Job that deletes itself, must not run again when it is gone. */
    private static boolean runsOnce(Target target) {
        return Hook.find(target.manifest()).filter(Hook::isTask).isPresent()
                || (target.object().hasKind("Job.batch")
                        && target.manifest().tree().at("/spec/ttlSecondsAfterFinished").isNumber());
    }

    private static String content(JsonNode live) {
        var copy = (ObjectNode) live.deepCopy();
        copy.remove("status");
        copy.withObjectProperty("metadata").remove(List.of("resourceVersion", "managedFields"));
        return Sha256.hex(Json.write(copy));
    }
}
