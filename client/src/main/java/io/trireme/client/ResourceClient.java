package io.trireme.client;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.json.ListReader;
import io.trireme.client.json.ObjectCodec;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The API verbs for one kind. Pass an empty namespace for cluster-scoped kinds and to list all
 * namespaces.
 *
 * <p>Every method may throw {@link ApiClientException} if the server rejects the call, and {@link
 * ApiUnreachableException} if it does not respond.
 */
public final class ResourceClient<T extends HasMetadata> {
    /** So many of the largest objects still fit into one response. */
    private static final int PAGE_SIZE = 100;

    private final ApiClient client;
    private final ResourceType<T> type;

    ResourceClient(ApiClient client, ResourceType<T> type) {
        this.client = requireNonNull(client, "client");
        this.type = requireNonNull(type, "type");
    }

    public ResourceType<T> type() {
        return type;
    }

    public Optional<T> find(String namespace, String name) throws InterruptedException {
        return find(new ObjectKey(namespace, name));
    }

    public Optional<T> find(ObjectKey key) throws InterruptedException {
        return find(type.objectPath(key, ""));
    }

    /**
     * Reads the object from the server's watch cache, without a quorum. The result may be stale,
     * even older than an earlier read from another server.
     */
    public Optional<T> findCached(String namespace, String name) throws InterruptedException {
        var any = new TreeMap<>(Map.of("resourceVersion", "0"));
        String path = type.objectPath(new ObjectKey(namespace, name), "");
        return find(ResourceType.withQuery(path, any));
    }

    private Optional<T> find(String path) throws InterruptedException {
        try {
            return Optional.of(decode(client.send("GET", path)));
        } catch (ApiClientException e) {
            if (e.isNotFound()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    public T require(String namespace, String name) throws InterruptedException {
        return require(new ObjectKey(namespace, name));
    }

    /** The object; a missing one is an exception with code 404. */
    public T require(ObjectKey key) throws InterruptedException {
        return decode(client.send("GET", type.objectPath(key, "")));
    }

    /** A subresource that is an object of its own, such as {@code scale}; a missing one is 404. */
    public T requireSubresource(ObjectKey key, String subresource) throws InterruptedException {
        return decode(client.send("GET", type.objectPath(key, subresource)));
    }

    public ObjectList<T> list(String namespace, ListOptions options) throws InterruptedException {
        String path = ResourceType.withQuery(type.collectionPath(namespace), options.query());
        return ListReader.read(client.send("GET", path), type.type());
    }

    /**
     * Lists in pages, and keeps only what a function extracts of each object. Use it for a list
     * that grows with the cluster.
     */
    public <R> List<R> extract(String namespace, ListOptions options, Function<T, Optional<R>> part)
            throws InterruptedException {
        var parts = new ArrayList<R>();
        String next = "";
        do {
            ObjectList<T> page = list(namespace, options.withPage(PAGE_SIZE, next));
            page.items().forEach(object -> part.apply(object).ifPresent(parts::add));
            next = page.continueToken();
        } while (!next.isEmpty());
        return parts;
    }

    /**
     * Opens a watch.
     *
     * @throws ApiClientException code 410 when the resourceVersion is too old
     */
    public ObjectWatch<T> watch(String namespace, WatchOptions options)
            throws InterruptedException {
        String path = ResourceType.withQuery(type.collectionPath(namespace), options.query());
        return ObjectWatch.open(client.stream(ApiCall.get(path)), type.type());
    }

    public T create(T object) throws InterruptedException {
        return decode(client.send("POST", type.collectionPath(namespaceOf(object)), object));
    }

    /**
     * A dry run of {@link #create}: admission and validation run, but nothing is stored.
     *
     * @return the object as it would be
     */
    public T tryCreate(T object) throws InterruptedException {
        var dryRun = new TreeMap<>(Map.of("dryRun", "All"));
        String path = ResourceType.withQuery(type.collectionPath(namespaceOf(object)), dryRun);
        return decode(client.send("POST", path, object));
    }

    /** Replaces the object; a resourceVersion in it makes a stale write a conflict. */
    public T update(T object) throws InterruptedException {
        return updateSubresource(object, "");
    }

    /**
     * A dry run of {@link #update}: admission and validation run, but nothing is stored.
     *
     * @return the object as it would be
     */
    public T tryUpdate(T object) throws InterruptedException {
        var dryRun = new TreeMap<>(Map.of("dryRun", "All"));
        String path = ResourceType.withQuery(type.objectPath(ObjectKey.of(object), ""), dryRun);
        return decode(client.send("PUT", path, object));
    }

    public T updateStatus(T object) throws InterruptedException {
        return updateSubresource(object, "status");
    }

    /** PUT of the object to one of its subresources, such as {@code status} or {@code finalize}. */
    public T updateSubresource(T object, String subresource) throws InterruptedException {
        String path = type.objectPath(ObjectKey.of(object), subresource);
        return decode(client.send("PUT", path, object));
    }

    /**
     * Patches an object. A uid or resourceVersion in the patch is a precondition: a mismatch causes
     * a conflict.
     *
     * @param changes serialized as JSON
     */
    public T patch(ObjectKey key, PatchType patchType, Object changes) throws InterruptedException {
        return patch(key, patchType, ObjectCodec.write(changes));
    }

    /** Patches an object with changes that are already serialized as JSON. */
    public T patch(ObjectKey key, PatchType patchType, byte[] json) throws InterruptedException {
        return patch(type.objectPath(key, ""), patchType, json);
    }

    /** Changes some fields of an object's status. */
    public T patchStatus(ObjectKey key, PatchType patchType, Object changes)
            throws InterruptedException {
        return patch(type.objectPath(key, "status"), patchType, ObjectCodec.write(changes));
    }

    private T patch(String path, PatchType patchType, byte[] json) throws InterruptedException {
        return decode(client.send("PATCH", path, patchType.contentType(), json));
    }

    /**
     * Server-side apply (KEP-555). Fields that the manager applied before and now omits are
     * removed, and conflicts with other managers are forced.
     *
     * @param body JSON with apiVersion and kind
     * @param subresource empty for the object itself
     */
    public T apply(ObjectKey key, byte[] body, String subresource, String fieldManager)
            throws InterruptedException {
        var query = new TreeMap<>(Map.of("fieldManager", fieldManager, "force", "true"));
        return decode(
                client.send(
                        "PATCH",
                        ResourceType.withQuery(type.objectPath(key, subresource), query),
                        PatchType.APPLY.contentType(),
                        body));
    }

    /**
     * Deletes the object with its UID as a precondition, so a recreated object is not affected.
     *
     * @return false if no object has that name
     */
    public boolean delete(T object) throws InterruptedException {
        return delete(object, DeleteOptions.DEFAULT);
    }

    /** {@link #delete(HasMetadata)} with options in addition to the UID precondition. */
    public boolean delete(T object, DeleteOptions options) throws InterruptedException {
        ObjectKey key = ObjectKey.of(object);
        try {
            delete(key.namespace(), key.name(), options.withUid(object.getMetadata().getUid()));
            return true;
        } catch (ApiClientException e) {
            if (e.isNotFound()) {
                return false;
            }
            throw e;
        }
    }

    /** Asks for deletion; finalizers and a grace period may keep the object for a while. */
    public void delete(String namespace, String name, DeleteOptions options)
            throws InterruptedException {
        String path = type.objectPath(new ObjectKey(namespace, name), "");
        client.send("DELETE", path, options.body());
    }

    /**
     * Deletes all objects that match the list options.
     *
     * @param namespace empty for all, where the server allows it
     */
    public void deleteCollection(String namespace, ListOptions which, DeleteOptions options)
            throws InterruptedException {
        String path = ResourceType.withQuery(type.collectionPath(namespace), which.query());
        client.send("DELETE", path, options.body());
    }

    /**
     * POSTs an object to a subresource of another, such as {@code pods/eviction}; the response is
     * discarded.
     */
    public void createSubresource(ObjectKey key, String subresource, Object body)
            throws InterruptedException {
        client.send("POST", type.objectPath(key, subresource), body);
    }

    /**
     * Binds a pod to a node, permanently.
     *
     * @param uid a precondition: a different UID causes a conflict; empty to skip
     */
    public void bind(String namespace, String name, String uid, String node)
            throws InterruptedException {
        var metadata = new LinkedHashMap<String, Object>();
        metadata.put("name", name);
        metadata.put("namespace", namespace);
        if (!uid.isEmpty()) {
            metadata.put("uid", uid);
        }
        var binding = new LinkedHashMap<String, Object>();
        binding.put("apiVersion", "v1");
        binding.put("kind", "Binding");
        binding.put("metadata", metadata);
        binding.put(
                "target", new TreeMap<>(Map.of("apiVersion", "v1", "kind", "Node", "name", node)));
        createSubresource(new ObjectKey(namespace, name), "binding", binding);
    }

    private static String namespaceOf(HasMetadata object) {
        String namespace = object.getMetadata().getNamespace();
        return namespace == null ? "" : namespace;
    }

    private T decode(byte[] body) {
        return ObjectCodec.read(body, type.type());
    }
}
