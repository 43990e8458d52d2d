package io.trireme.apiserver.registry.write;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.AuditAnnotations;
import io.trireme.apiserver.registry.cache.BodyInStore;
import io.trireme.apiserver.registry.cache.BodyWithFallback;
import io.trireme.apiserver.registry.cache.StoredJson;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;

import tools.jackson.databind.node.JsonNodeFactory;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Deletes the objects of a list, several at once: each waits for the log, which takes many
 * together, and a namespace may hold thousands of Events.
 */
public final class CollectionDeletion {
    /** Kubernetes has one by default ({@code --delete-collection-workers}). */
    private static final int AT_ONCE = 32;

    /** So few are deleted in the list's order, as in Kubernetes: concurrency would gain little. */
    private static final int IN_ORDER_MAX = 4;

    private final Deletion deletion;

    public CollectionDeletion(Deletion deletion) {
        this.deletion = deletion;
    }

    /**
     * Deletes all of them, or as many as it can until one is refused.
     *
     * @param whole the request; names no object
     * @throws ApiStatusException the first refusal
     */
    public void delete(WriteContext whole, DeleteOptions options, List<StoredObject> objects)
            throws InterruptedException {
        var refused = new AtomicBoolean();
        var annotations = AuditAnnotations.current();
        List<Callable<Void>> deletes =
                objects.stream()
                        .<Callable<Void>>map(one ->
                                () ->
                                        annotations.collect(
                                                () -> delete(whole, options, one, refused)))
                        .toList();
        var factory = Thread.ofVirtual().name("delete-collection-", 0).factory();
        int workers = objects.size() <= IN_ORDER_MAX ? 1 : AT_ONCE;
        try (var threads = Executors.newFixedThreadPool(workers, factory)) {
            for (var done : threads.invokeAll(deletes)) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException("a delete failed unexpectedly", e.getCause());
        }
    }

    private Void delete(
            WriteContext whole, DeleteOptions options, StoredObject object, AtomicBoolean refused)
            throws InterruptedException {
        if (refused.get()) {
            return null;
        }
        var identity = Identity.of(object);
        var one =
                new WriteContext(
                        whole.resource(),
                        identity.namespace(),
                        identity.name(),
                        "",
                        whole.user(),
                        whole.options(),
                        whole.manager(),
                        whole.fence(),
                        whole.warnings());
        try {
            deletion.deleteOfCollection(one, options, object);
            return null;
        } catch (RuntimeException e) {
            refused.set(true);
            throw e;
        }
    }

    /**
     * Deleted objects as items of the response. A full store compacts a deleted body at once; the
     * item then has only the object's name and namespace.
     */
    public static List<StoredObject> readableAfterwards(
            Resource resource, List<StoredObject> objects) {
        return objects.stream()
                .map(object ->
                        object.body() instanceof BodyInStore stored
                                ? new StoredObject(
                                        new BodyWithFallback(
                                                stored, () -> Identity.of(object).json(resource)),
                                        object.revision())
                                : object)
                .toList();
    }

    /** The namespace and name of a listed object, read from its path. */
    private record Identity(String namespace, String name) {
        static Identity of(StoredObject object) {
            int slash = object.path().indexOf('/');
            return new Identity(
                    object.path().substring(0, Math.max(0, slash)),
                    object.path().substring(slash + 1));
        }

        StoredJson json(Resource resource) {
            var object =
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("kind", resource.kind())
                            .put(
                                    "apiVersion",
                                    resource.definition().kind().groupVersion().toString());
            var metadata = object.putObject("metadata").put("name", name);
            if (!namespace.isEmpty()) {
                metadata.put("namespace", namespace);
            }
            return StoredJson.of(Json.write(object));
        }
    }
}
