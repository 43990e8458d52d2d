package io.trireme.apiserver.registry.object;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.registry.cache.BodyInStore;
import io.trireme.apiserver.registry.cache.BodyWithFallback;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.ObjectBody;
import io.trireme.apiserver.registry.cache.StoredJson;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An object with the revision that wrote it; revision zero for one that was not written (dry run).
 *
 * @param path the object's part of its key, if it was read or listed, so that its encodings are
 *     worth keeping; else empty
 * @param source the tree that this request wrote the body from; must not be modified
 */
public record StoredObject(
        ObjectBody body, Revision revision, String path, Optional<ObjectNode> source) {
    /** The size of the objects that are parsed and converted together. */
    private static final long BATCH_BYTES = 1 << 20;

    public StoredObject(ObjectBody body, Revision revision) {
        this(body, revision, "");
    }

    public StoredObject(ObjectBody body, Revision revision, String path) {
        this(body, revision, path, Optional.empty());
    }

    public static StoredObject written(ObjectNode source, byte[] json, Revision revision) {
        return new StoredObject(StoredJson.of(json), revision, "", Optional.of(source));
    }

    static StoredObject of(KeyValue entry) {
        return listed(entry, "");
    }

    public static StoredObject listed(KeyValue entry, String path) {
        return new StoredObject(StoredJson.of(entry.value().array()), entry.modified(), path);
    }

    public static StoredObject of(CachedObject cached) {
        return new StoredObject(cached.body(), cached.revision(), cached.path());
    }

    public static StoredObject of(ObjectNode object, Revision revision) {
        return of(Trees.stored(object), revision);
    }

    public static StoredObject of(byte[] json, Revision revision) {
        return new StoredObject(StoredJson.of(json), revision);
    }

    /** The objects in the form that a view serves, each at the revision that wrote it. */
    public static List<StoredObject> served(List<StoredObject> objects, ObjectView view) {
        var trees = view.servedAll(objects.stream().map(StoredObject::tree).toList());
        var served = new ArrayList<StoredObject>(objects.size());
        for (int i = 0; i < trees.size(); i++) {
            served.add(of(trees.get(i), objects.get(i).revision()));
        }
        return served;
    }

    /**
     * The end of the batch of objects that begins at an index. A batch holds at least one object,
     * and few enough that their trees fit in memory together.
     */
    public static int batchEnd(List<StoredObject> objects, int from) {
        return batchEnd(objects, from, BATCH_BYTES);
    }

    /** As above; the batch ends with the object that brings it to a size. */
    public static int batchEnd(List<StoredObject> objects, int from, long batchBytes) {
        int end = from;
        for (long bytes = 0; end < objects.size() && bytes < batchBytes; end++) {
            bytes += objects.get(end).body().sizeBytes();
        }
        return end;
    }

    /**
     * The JSON, read from the store on each call unless it is on the heap.
     *
     * @throws io.trireme.api.status.ApiStatusException 410 if this version is compacted
     */
    public StoredJson json() {
        return body instanceof StoredJson json
                ? json
                : body.find()
                        .orElseThrow(() ->
                                Failures.expired(
                                        "too old resource version: the object as of "
                                                + revision
                                                + " has been compacted"));
    }

    /**
     * The object with its JSON on the heap, for callers that accept a newer version: if this one is
     * compacted, the store's newest one. Empty if it is compacted and the object is deleted.
     */
    public Optional<StoredObject> findLoaded() {
        return switch (body) {
            case StoredJson _ -> Optional.of(this);
            case BodyWithFallback _ -> Optional.of(new StoredObject(json(), revision, path));
            case BodyInStore stored ->
                    stored.find()
                            .map(json -> new StoredObject(json, revision, path))
                            .or(() -> stored.findNewest().map(entry -> listed(entry, path)));
        };
    }

    /** The tree of a cached object, as {@link #findLoaded} finds it. */
    public static Optional<ObjectNode> findTree(CachedObject cached) {
        return of(cached).findLoaded().map(StoredObject::tree);
    }

    /** A tree of its own, with the resourceVersion in it. */
    public ObjectNode tree() {
        return (ObjectNode) Json.parse(json().withVersion(revision.value()));
    }
}
