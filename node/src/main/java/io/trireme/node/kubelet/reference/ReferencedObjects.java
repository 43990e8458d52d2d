package io.trireme.node.kubelet.reference;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.trireme.client.ApiClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.node.NodeContext;
import io.trireme.node.task.Quota;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The ConfigMaps and Secrets that tracked pods name. Pods that name the same object share its
 * watch. Any thread may call any method. Returned objects are shared and must not be changed.
 *
 * <p>Watches and cached bytes are limited for each pod and for the node. An object beyond a limit
 * is read from the server at each use.
 */
public final class ReferencedObjects implements AutoCloseable {
    private static final int WATCHES_MAX = 4000;
    static final int POD_WATCHES_MAX = 500;
    private static final int POD_LISTS_MAX = 4;
    private static final long CACHE_BYTES_MAX = 96 << 20;
    private static final long POD_CACHE_BYTES_MAX = 16 << 20;

    private record Shared(WatchedObject object, Set<String> podUids) {}

    private final ApiClient client;
    private final EventRecorder events;
    private final RandomGenerator random;
    private final Consumer<String> changedPodUid;
    private final Map<Reference, Shared> watches = new HashMap<>();
    private final Map<String, Set<Reference>> referencesByPod = new HashMap<>();
    private final Quota<String> cacheBytes = new Quota<>(CACHE_BYTES_MAX, POD_CACHE_BYTES_MAX);
    private final Set<String> warnedPodUids = ConcurrentHashMap.newKeySet();
    private boolean closed;

    /** As {@link #open}, for a node without an agent. */
    public ReferencedObjects(
            ApiClient client,
            EventRecorder events,
            RandomGenerator random,
            Consumer<String> changedPodUid) {
        this.client = client;
        this.events = events;
        this.random = random;
        this.changedPodUid = changedPodUid;
    }

    /**
     * @param changedPodUid called for each pod that names an object when the object appears,
     *     changes or is deleted, and when a read that failed would now succeed; must not block
     */
    public static ReferencedObjects open(NodeContext context, Consumer<String> changedPodUid) {
        return new ReferencedObjects(
                context.client(), context.events(), context.random(), changedPodUid);
    }

    /** Watches what the pod names now, and no longer what it named before. Returns at once. */
    public void track(Pod pod) {
        String uid = pod.getMetadata().getUid();
        Set<Reference> named = Reference.allOf(pod);
        replace(uid, named).forEach(WatchedObject::close);
        if (!watchesAll(uid, named) && warnedPodUids.add(uid)) {
            events.warning(
                    pod,
                    "TooManyWatches",
                    "The kubelet watches %d ConfigMaps and Secrets for a pod and %d for the node. Changes to the others reach this pod late."
                            .formatted(POD_WATCHES_MAX, WATCHES_MAX));
        }
    }

    private synchronized boolean watchesAll(String podUid, Set<Reference> named) {
        return closed || referencesByPod.getOrDefault(podUid, Set.of()).size() == named.size();
    }

    /** Ends the watches that only this pod needed. */
    public void release(String podUid) {
        warnedPodUids.remove(podUid);
        replace(podUid, Set.of()).forEach(WatchedObject::close);
    }

    /** Returns the watches that no pod needs any more; the caller closes them outside the lock. */
    private synchronized List<WatchedObject> replace(String podUid, Set<Reference> named) {
        if (closed) {
            return List.of();
        }
        var share = new PodShare(podUid, new Semaphore(POD_LISTS_MAX, true), cacheBytes);
        var wanted = new LinkedHashSet<Reference>();
        for (Reference reference : named) {
            if (wanted.size() < POD_WATCHES_MAX
                    && (watches.size() < WATCHES_MAX || watches.containsKey(reference))) {
                wanted.add(reference);
                watches.computeIfAbsent(reference, _ -> watch(reference, share))
                        .podUids()
                        .add(podUid);
            }
        }
        Set<Reference> before =
                wanted.isEmpty()
                        ? referencesByPod.remove(podUid)
                        : referencesByPod.put(podUid, wanted);

        var unused = new ArrayList<WatchedObject>();
        for (Reference reference : requireNonNullElse(before, Set.<Reference>of())) {
            Set<String> podUids = watches.get(reference).podUids();
            if (!wanted.contains(reference) && podUids.remove(podUid) && podUids.isEmpty()) {
                unused.add(watches.remove(reference).object());
            }
        }
        return unused;
    }

    private Shared watch(Reference reference, PodShare share) {
        Runnable changed = () -> podsNaming(reference).forEach(changedPodUid);
        return new Shared(
                WatchedObject.open(reference, client, random, share, changed),
                new LinkedHashSet<>());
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
                ? client.resource(kind).find(namespace, name)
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
