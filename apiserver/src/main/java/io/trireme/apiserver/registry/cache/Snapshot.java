package io.trireme.apiserver.registry.cache;

import io.trireme.store.Revision;

import java.util.List;
import java.util.Optional;

/** All objects of a resource at one revision, in key order; never changes. */
public final class Snapshot {
    private final ObjectTree objects;

    /** The same by the value of a field, if the resource has such a field. */
    private final Optional<ObjectTree> groups;

    private final Revision revision;

    private final long costBytes;
    private final long heldBodyBytes;

    private Snapshot(
            ObjectTree objects,
            Optional<ObjectTree> groups,
            Revision revision,
            long costBytes,
            long heldBodyBytes) {
        this.objects = objects;
        this.groups = groups;
        this.revision = revision;
        this.costBytes = costBytes;
        this.heldBodyBytes = heldBodyBytes;
    }

    /**
     * @param groupField see {@link ObjectIndexer#groupField}
     */
    static Snapshot empty(Optional<String> groupField) {
        return new Snapshot(
                ObjectTree.by(_ -> ""),
                groupField.map(field -> ObjectTree.by(object -> group(object, field))),
                Revision.ZERO,
                0,
                0);
    }

    static String group(CachedObject object, String field) {
        return object.fields().getOrDefault(field, "");
    }

    Snapshot with(CachedObject object) {
        return with(object, find(object.path()));
    }

    /**
     * @param before the object of that path in this snapshot
     */
    Snapshot with(CachedObject object, Optional<CachedObject> before) {
        return new Snapshot(
                objects.with(object),
                groups.isEmpty() ? groups : Optional.of(groups.get().with(object, before)),
                revision,
                costBytes + object.costBytes() - before.map(CachedObject::costBytes).orElse(0),
                heldBodyBytes
                        + object.heldBodyBytes()
                        - before.map(CachedObject::heldBodyBytes).orElse(0));
    }

    Snapshot without(CachedObject object) {
        return new Snapshot(
                objects.without(object),
                groups.map(tree -> tree.without(object)),
                revision,
                costBytes - object.costBytes(),
                heldBodyBytes - object.heldBodyBytes());
    }

    Snapshot at(Revision other) {
        return new Snapshot(objects, groups, other, costBytes, heldBodyBytes);
    }

    /** The sum of the objects' {@link CachedObject#costBytes}. */
    public long costBytes() {
        return costBytes;
    }

    long heldBodyBytes() {
        return heldBodyBytes;
    }

    /** The last change that the snapshot holds. */
    public Revision revision() {
        return revision;
    }

    public Optional<CachedObject> find(String path) {
        return objects.find("", path);
    }

    public List<CachedObject> objects() {
        return objects.all();
    }

    /** The objects of a namespace, or all if it is empty. */
    public List<CachedObject> namespace(String namespace) {
        return of(Scope.namespace(namespace));
    }

    public List<CachedObject> of(Scope scope) {
        return switch (scope) {
            case Scope.All _, Scope.Field _ -> objects();
            case Scope.Namespace(var name) -> objects.of("", name);
            case Scope.Group(var value, var namespace) -> groups.orElseThrow().of(value, namespace);
            case Scope.One(var path) -> find(path).map(List::of).orElse(List.of());
        };
    }
}
