package io.trireme.node.kubelet.reference;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.trireme.node.NodeContext;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The ConfigMaps and Secrets that tracked pods name. Pods that name the same object share its
 * watch. Any thread may call any method. Returned objects are shared and must not be changed.
 */
public final class ReferencedObjects implements AutoCloseable {
    private record Shared(WatchedObject object, Set<String> podUids) {}

    private final NodeContext context;
    private final Consumer<String> changedPodUid;
    private final Map<Reference, Shared> watches = new HashMap<>();
    private final Map<String, Set<Reference>> referencesByPod = new HashMap<>();
    private boolean closed;

    private ReferencedObjects(NodeContext context, Consumer<String> changedPodUid) {
        this.context = context;
        this.changedPodUid = changedPodUid;
    }

    /**
     * @param changedPodUid called for each pod that names an object when the object appears,
     *     changes or is deleted, and when a read that failed would now succeed; must not block
     */
    public static ReferencedObjects open(NodeContext context, Consumer<String> changedPodUid) {
        return new ReferencedObjects(context, changedPodUid);
    }

    /** Watches what the pod names now, and no longer what it named before. Returns at once. */
    public void track(Pod pod) {
        replace(pod.getMetadata().getUid(), Reference.allOf(pod)).forEach(WatchedObject::close);
    }

    /** Ends the watches that only this pod needed. */
    public void release(String podUid) {
        replace(podUid, Set.of()).forEach(WatchedObject::close);
    }

    /** Returns the watches that no pod needs any more; the caller closes them outside the lock. */
    private synchronized List<WatchedObject> replace(String podUid, Set<Reference> wanted) {
        if (closed) {
            return List.of();
        }
        Set<Reference> before =
                wanted.isEmpty()
                        ? referencesByPod.remove(podUid)
                        : referencesByPod.put(podUid, wanted);
        for (Reference reference : wanted) {
            watches.computeIfAbsent(reference, this::watch).podUids().add(podUid);
        }
        var unused = new ArrayList<WatchedObject>();
        for (Reference reference : requireNonNullElse(before, Set.<Reference>of())) {
            Set<String> podUids = watches.get(reference).podUids();
            if (!wanted.contains(reference) && podUids.remove(podUid) && podUids.isEmpty()) {
                unused.add(watches.remove(reference).object());
            }
        }
        return unused;
    }

    private Shared watch(Reference reference) {
        Runnable changed = () -> podsNaming(reference).forEach(changedPodUid);
        return new Shared(WatchedObject.open(reference, context, changed), new LinkedHashSet<>());
    }

    private synchronized List<String> podsNaming(Reference reference) {
        Shared shared = watches.get(reference);
        return shared == null ? List.of() : List.copyOf(shared.podUids());
    }

    /**
     * Returns the last known state, which outlasts an outage of the API server. An object that no
     * tracked pod names is read from the server.
     *
     * @throws ApiClientException if the server denies the first read
     * @throws ApiUnreachableException if the first read has no response within two seconds
     */
    public Optional<ConfigMap> findConfigMap(String namespace, String name)
            throws InterruptedException {
        return find(ConfigMap.class, namespace, name);
    }

    /** Like {@link #findConfigMap}, for a Secret. */
    public Optional<Secret> findSecret(String namespace, String name) throws InterruptedException {
        return find(Secret.class, namespace, name);
    }

    private <T extends HasMetadata> Optional<T> find(Class<T> kind, String namespace, String name)
            throws InterruptedException {
        if (name == null || name.isEmpty()) {
            return Optional.empty();
        }
        Shared shared;
        synchronized (this) {
            shared = watches.get(new Reference(kind, namespace, name));
        }
        return shared == null
                ? context.client().resource(kind).find(namespace, name)
                : shared.object().find().map(kind::cast);
    }

    @Override
    public void close() {
        List<Shared> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(watches.values());
            watches.clear();
        }
        all.forEach(shared -> shared.object().close());
    }
}
