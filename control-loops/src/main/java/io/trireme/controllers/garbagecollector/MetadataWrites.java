package io.trireme.controllers.garbagecollector;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import io.trireme.client.ApiClient;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ResourceClient;
import io.trireme.controllers.cache.MetadataTransport;
import io.trireme.controllers.workload.Finalizers;
import io.trireme.controllers.workload.MetadataLists;

import java.util.List;
import java.util.Optional;

/**
 * Deletes objects and changes their metadata. Each write names the version that was read: a change
 * since then is a conflict, and the object is looked at again. What is gone is as it should be.
 */
final class MetadataWrites {
    private final ApiClient client;

    MetadataWrites(ApiClient client) {
        this.client = MetadataTransport.overObjects(client);
    }

    /** The metadata as the server has it; empty if the object is gone, if only for a new one. */
    Optional<PartialObjectMetadata> find(GcKey key) throws InterruptedException {
        return resource(key)
                .find(key.object())
                .filter(found -> found.getMetadata().getUid().equals(key.uid()));
    }

    void delete(GcKey key, ObjectMeta read, String propagationPolicy) throws InterruptedException {
        var object = object(read);
        var options = DeleteOptions.onlyVersion(object).withPropagationPolicy(propagationPolicy);
        boolean _ = resource(key).delete(object, options);
    }

    void removeFinalizer(GcKey key, String finalizer) throws InterruptedException {
        Optional<PartialObjectMetadata> live =
                find(key).filter(object -> Finalizers.has(object, finalizer));
        if (live.isPresent()) {
            Optional<PartialObjectMetadata> _ =
                    MetadataLists.set(
                            resource(key),
                            live.get(),
                            "finalizers",
                            Finalizers.without(live.get(), finalizer));
        }
    }

    /** Returns the metadata as it is now; empty if the object is gone. */
    Optional<ObjectMeta> setOwners(GcKey key, ObjectMeta read, List<OwnerReference> owners)
            throws InterruptedException {
        return MetadataLists.set(resource(key), object(read), "ownerReferences", owners)
                .map(PartialObjectMetadata::getMetadata);
    }

    private static PartialObjectMetadata object(ObjectMeta metadata) {
        var object = new PartialObjectMetadata();
        object.setMetadata(metadata);
        return object;
    }

    private ResourceClient<PartialObjectMetadata> resource(GcKey key) {
        return client.resource(key.resource().type());
    }
}
