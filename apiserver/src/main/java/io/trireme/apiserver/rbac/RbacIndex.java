package io.trireme.apiserver.rbac;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.Derived;
import io.trireme.apiserver.ObjectReader;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * The current policy. A decision reflects every change that the watch caches had before it began.
 */
public final class RbacIndex implements AutoCloseable {
    /** With more unread changes of a resource than this, the next decision reads everything. */
    private static final int PENDING_MAX = 10_000;

    private final ObjectReader objects;
    private final List<Source> sources =
            List.of(
                    new Source("clusterroles", RbacPolicy::updateClusterRoles),
                    new Source("roles", RbacPolicy::updateRoles),
                    new Source("clusterrolebindings", RbacPolicy::updateBindings),
                    new Source("rolebindings", RbacPolicy::updateBindings));
    private final AtomicBoolean reload = new AtomicBoolean(true);
    private final Derived<RbacPolicy> policy;

    /** Only {@link #catchUp} uses it, which one thread at a time calls. */
    private RbacPolicy last;

    private long version;

    /**
     * @param pending the paths of objects that have changed since they were read
     */
    private record Source(
            String plural,
            BiConsumer<RbacPolicy, Map<String, Optional<ObjectNode>>> update,
            Set<String> pending) {
        Source(String plural, BiConsumer<RbacPolicy, Map<String, Optional<ObjectNode>>> update) {
            this(plural, update, ConcurrentHashMap.newKeySet());
        }
    }

    private RbacIndex(ObjectReader objects) {
        this.objects = objects;
        policy =
                Derived.from(
                        objects,
                        sources.stream().map(source -> resource(source.plural())).toList(),
                        this::note,
                        this::catchUp);
    }

    public static RbacIndex open(ObjectReader objects) {
        return new RbacIndex(objects);
    }

    private static GroupResource resource(String plural) {
        return new GroupResource("rbac.authorization.k8s.io", plural);
    }

    RbacPolicy policy() {
        return policy.present();
    }

    private void note(GroupResource resource, Optional<String> path) {
        for (var source : sources) {
            if (!source.plural().equals(resource.resource())) {
                continue;
            }
            if (path.isPresent() && source.pending().size() < PENDING_MAX) {
                source.pending().add(path.get());
            } else {
                reload.set(true);
            }
        }
    }

    private RbacPolicy catchUp() {
        try {
            if (reload.getAndSet(false)) {
                sources.forEach(source -> source.pending().clear());
                last = load();
            }
            sources.forEach(source -> source.update().accept(last, takeChanges(source)));
            last.setVersion(++version);
            return last;
        } catch (RuntimeException e) {
            // The changes that were taken are lost.
            reload.set(true);
            throw e;
        }
    }

    private Map<String, Optional<ObjectNode>> takeChanges(Source source) {
        var changes = new TreeMap<String, Optional<ObjectNode>>();
        for (String path : List.copyOf(source.pending())) {
            // Remove it before reading it, so that a change in between is noted again.
            source.pending().remove(path);
            int slash = path.indexOf('/');
            String namespace = slash < 0 ? "" : path.substring(0, slash);
            changes.put(
                    path,
                    objects.find(resource(source.plural()), namespace, path.substring(slash + 1)));
        }
        return changes;
    }

    /**
     * Parses one object at a time. ClusterRoles come together, so that they are aggregated once.
     */
    private RbacPolicy load() {
        var clusterRoles = objects.list(resource(sources.getFirst().plural()), "");
        var loaded = new RbacPolicy(clusterRoles, List.of(), List.of(), List.of());
        for (var source : sources.subList(1, sources.size())) {
            objects.stream(resource(source.plural()), "")
                    .forEach(
                            one -> source.update().accept(loaded, RbacPolicy.byPath(List.of(one))));
        }
        return loaded;
    }

    @Override
    public void close() {
        policy.close();
    }
}
