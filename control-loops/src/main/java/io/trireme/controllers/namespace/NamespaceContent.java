package io.trireme.controllers.namespace;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectList;
import io.trireme.client.ResourceClient;
import io.trireme.controllers.cache.MetadataTransport;
import io.trireme.controllers.discovery.ApiCatalog;
import io.trireme.controllers.discovery.ServedResource;
import io.trireme.controllers.workload.Finalizers;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Deletes what is in a namespace, of every kind that the server has. Reads metadata alone, and asks
 * for a deletion only where something is not being deleted yet.
 */
final class NamespaceContent {
    /** Metadata is small, and a later page costs the server a read of its store. */
    private static final int PAGE = 5000;

    private static final String PODS = "pods.";

    private static final DeleteOptions BACKGROUND =
            DeleteOptions.DEFAULT.withPropagationPolicy("Background");

    private final ApiClient client;

    NamespaceContent(ApiClient client) {
        this.client = MetadataTransport.over(client);
    }

    /** What is there of one resource, up to the first object that is not being deleted. */
    static final class Found {
        private int objects;
        private final SortedMap<String, Integer> finalizers = new TreeMap<>();
        private boolean untouched;

        void add(PartialObjectMetadata object) {
            ObjectMeta metadata = object.getMetadata();
            objects++;
            Finalizers.of(metadata).forEach(one -> Sweep.count(finalizers, one, 1));
            untouched |= metadata.getDeletionTimestamp() == null;
        }

        /** Whether an object is not being deleted yet. */
        boolean untouched() {
            return untouched;
        }

        void addTo(Sweep sweep, ServedResource resource) {
            if (objects > 0) {
                Sweep.count(sweep.remaining(), resource.qualifiedName(), objects);
            }
            finalizers.forEach((one, count) -> Sweep.count(sweep.finalizers(), one, count));
        }
    }

    /**
     * One pass over a namespace.
     *
     * @param stayed resources that held out last time
     */
    Sweep sweep(String namespace, Set<String> stayed) throws InterruptedException {
        ApiCatalog catalog;
        try {
            catalog = ApiCatalog.read(client);
        } catch (ApiClientException e) {
            return Sweep.undiscovered(e.getMessage());
        }
        var sweep =
                new Sweep(catalog.staleGroups(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        for (List<ServedResource> stage : stages(catalog.resources(), stayed)) {
            for (ServedResource one : stage) {
                empty(namespace, one, sweep);
            }
            // Pods that could not be deleted still need their NetworkPolicies.
            if (!sweep.remaining().isEmpty() || sweep.deletionFailures().containsKey(PODS)) {
                return sweep;
            }
        }
        return sweep;
    }

    /** The resources to empty, in groups; each waits until the one before it is empty. */
    static Collection<List<ServedResource>> stages(
            Collection<ServedResource> resources, Set<String> stayed) {
        return resources.stream()
                .filter(one -> one.namespaced() && one.can("delete") && one.can("list"))
                .collect(
                        Collectors.groupingBy(
                                one -> stage(one, stayed), TreeMap::new, Collectors.toList()))
                .values();
    }

    /**
     * Pods go first and alone: what they use (Secrets, ConfigMaps) has to outlive them. Then what
     * stayed last time: while it stays, there is no need to look at all the others again.
     */
    private static int stage(ServedResource resource, Set<String> stayed) {
        if (resource.qualifiedName().equals(PODS)) {
            return 0;
        }
        return stayed.contains(resource.qualifiedName()) ? 1 : 2;
    }

    /** Deletes all objects of a resource and counts what is left. */
    private void empty(String namespace, ServedResource resource, Sweep sweep)
            throws InterruptedException {
        ResourceClient<PartialObjectMetadata> objects = client.resource(resource.type());
        try {
            Found found = look(objects, namespace);
            if (found.untouched) {
                if (resource.can("deletecollection")) {
                    objects.deleteCollection(namespace, ListOptions.ALL, BACKGROUND);
                } else {
                    deleteEach(objects, namespace);
                }
                found = look(objects, namespace);
            }
            found.addTo(sweep, resource);
        } catch (ApiClientException e) {
            // A resource that went away with its definition holds nothing any more.
            if (!e.isNotFound()) {
                sweep.deletionFailures()
                        .put(
                                resource.qualifiedName(),
                                resource.qualifiedName() + ": " + e.getMessage());
            }
        }
    }

    private static Found look(ResourceClient<PartialObjectMetadata> objects, String namespace)
            throws InterruptedException {
        var found = new Found();
        String next = "";
        do {
            ObjectList<PartialObjectMetadata> page = page(objects, namespace, next);
            page.items().forEach(found::add);
            next = page.continueToken();
        } while (!next.isEmpty() && !found.untouched);
        return found;
    }

    private static void deleteEach(ResourceClient<PartialObjectMetadata> objects, String namespace)
            throws InterruptedException {
        String next = "";
        do {
            ObjectList<PartialObjectMetadata> page = page(objects, namespace, next);
            for (PartialObjectMetadata object : page.items()) {
                if (object.getMetadata().getDeletionTimestamp() == null) {
                    boolean _ = objects.delete(object, BACKGROUND);
                }
            }
            next = page.continueToken();
        } while (!next.isEmpty());
    }

    private static ObjectList<PartialObjectMetadata> page(
            ResourceClient<PartialObjectMetadata> objects, String namespace, String next)
            throws InterruptedException {
        return objects.list(namespace, ListOptions.ALL.withPage(PAGE, next));
    }
}
