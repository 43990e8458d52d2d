package io.trireme.apiserver.registry.write;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.admission.ActiveNamespaces;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.apiserver.registry.object.Attached;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.ObjectStorage;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.Revision;

import java.util.List;
import java.util.Optional;

/**
 * What a new object goes with: its namespace, and the definition of its kind if that is a custom
 * one. Either must be as it was seen when the object is written: it may have been emptied and
 * deleted since, and what came later would stay behind for ever (docs/decisions/api-server.md).
 */
public final class ParentObjects {
    private final ActiveNamespaces namespaces;
    private final Resource definitions;
    private final ObjectStorage storage;

    /**
     * @param definitions the CustomResourceDefinitions
     */
    public ParentObjects(ActiveNamespaces namespaces, Resource definitions, ObjectStorage storage) {
        this.namespaces = namespaces;
        this.definitions = definitions;
        this.storage = storage;
    }

    /**
     * That they are as they were seen.
     *
     * @param name of the new object
     * @param again whether they were not, so that the store is to be asked
     * @throws ApiStatusException 403 or 404: nothing can be created there
     */
    Attached unchanged(WriteContext context, String name, boolean again) {
        return namespace(context, name, again).and(definition(context.resource(), name, again));
    }

    private Attached namespace(WriteContext context, String name, boolean again) {
        String namespace = context.namespace();
        if (namespace.isEmpty()) {
            return Attached.NOTHING;
        }
        var resource = context.resource().name();
        var seen =
                again
                        ? namespaces.requireLive(resource, namespace, name)
                        : namespaces.require(resource, namespace, name);
        return unchanged(StorageKeys.key(ActiveNamespaces.NAMESPACES, "", namespace), seen);
    }

    private Attached definition(Resource resource, String name, boolean again) {
        if (resource.definition().custom().isEmpty()) {
            return Attached.NOTHING;
        }
        String definition = resource.name().toString();
        var key = definitions.key("", definition);
        Optional<Revision> seen =
                again
                        ? Optional.empty()
                        : definitions
                                .cache()
                                .find(definitions.path("", definition))
                                .map(CachedObject::revision);
        return unchanged(key, seen.orElseGet(() -> requireLive(resource, key, name)));
    }

    private Revision requireLive(Resource resource, Bytes key, String name) {
        var live = storage.read(key).orElseThrow(Failures::unknownResource);
        if (ObjectMeta.deleting(live.tree())) {
            throw terminating(resource, name);
        }
        return live.revision();
    }

    /** 403: the objects of a kind are being deleted with its definition. */
    static ApiStatusException terminating(Resource resource, String name) {
        return Failures.forbidden(
                resource.name(),
                name,
                "create not allowed while custom resource definition is terminating",
                List.of());
    }

    private static Attached unchanged(Bytes key, Revision seen) {
        return new Attached(List.of(new Compare.ModRevision(key, seen)), List.of());
    }
}
