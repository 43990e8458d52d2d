package io.trireme.controllers.namespace;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.NamespaceCondition;
import io.trireme.api.pod.Timestamps;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.TerminatingNamespaces;
import io.trireme.controllers.loop.Timelines;
import io.trireme.controllers.workload.Finalizers;
import io.trireme.controllers.workload.ReconcileTime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Empties and removes namespaces that are being deleted. */
public final class NamespaceLoop {
    public static final String NAME = "namespace-controller";

    private static final Logger log = LoggerFactory.getLogger(NamespaceLoop.class);
    private static final String FINALIZER = "kubernetes";

    /** The longest time without a pass, in case a cache is stale or a resource has none. */
    private static final Duration PASS_PERIOD_MAX = Duration.ofMinutes(5);

    private final Informer<Namespace> cache;
    private final CachedContent cachedContent;
    private final LeaderTerm term;
    private final Timelines<String> timelines;
    private final ResourceClient<Namespace> namespaces;
    private final NamespaceContent content;

    /** By namespace: what its last pass left. */
    private final Map<String, Remainder> remainders = new ConcurrentHashMap<>();

    /** By namespace: since when the caches have made passes unnecessary. */
    private final Map<String, Instant> heldSince = new ConcurrentHashMap<>();

    private NamespaceLoop(Informer<Namespace> cache, MetadataCaches metadata, LeaderTerm term) {
        this.cache = cache;
        this.cachedContent = new CachedContent(metadata);
        this.term = term;
        this.timelines = new Timelines<>(term);
        this.namespaces = term.client().resource(Namespace.class);
        this.content = new NamespaceContent(term.client());
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            ClusterCaches caches, MetadataCaches metadata, int workers, MetricRegistry metrics) {
        WorkQueue<String> queue = QueueLoop.queue(NAME, metrics);
        caches.namespaces()
                .addHandler(
                        Handlers.of(
                                namespace -> wake(queue, namespace),
                                (before, after) -> {
                                    if (isNews(before, after)) {
                                        wake(queue, after);
                                    }
                                },
                                namespace -> wake(queue, namespace)));
        // The end of the last pod is what a deletion waits for most.
        caches.pods()
                .addHandler(
                        Handlers.deleted(pod -> {
                            String namespace = pod.getMetadata().getNamespace();
                            if (caches.pods().isEmpty(namespace)) {
                                caches.namespaces()
                                        .find(ObjectKey.clusterScoped(namespace))
                                        .ifPresent(one -> wake(queue, one));
                            }
                        }));
        return new QueueLoop<>(
                NAME,
                NAME,
                workers,
                queue,
                term -> new NamespaceLoop(caches.namespaces(), metadata, term)::reconcile);
    }

    private static void wake(WorkQueue<String> queue, Namespace namespace) {
        if (TerminatingNamespaces.isTerminating(namespace)) {
            queue.add(namespace.getMetadata().getName());
        }
    }

    /** The conditions are this controller's own to write. */
    private static boolean isNews(Namespace before, Namespace after) {
        return TerminatingNamespaces.isTerminating(before)
                        != TerminatingNamespaces.isTerminating(after)
                || !finalizers(before).equals(finalizers(after))
                || !Objects.equals(
                        Finalizers.of(before.getMetadata()), Finalizers.of(after.getMetadata()));
    }

    private Optional<Duration> reconcile(String name) throws InterruptedException {
        if (isUnchanged(name)) {
            Instant now = term.steady().instant();
            Duration held = Duration.between(heldSince.computeIfAbsent(name, _ -> now), now);
            if (held.compareTo(PASS_PERIOD_MAX) < 0) {
                return Optional.of(Remainder.pauseAfter(held));
            }
        }
        heldSince.remove(name);
        return pass(name);
    }

    /**
     * Whether the caches show just what the namespace's conditions report. Both are there on every
     * server, so a new leader does not start over with a namespace that finalizers hold.
     */
    private boolean isUnchanged(String name) {
        Optional<Namespace> cached =
                cache.find(ObjectKey.clusterScoped(name))
                        .filter(TerminatingNamespaces::isTerminating)
                        .filter(one -> finalizers(one).contains(FINALIZER));
        if (cached.isEmpty()) {
            return false;
        }
        List<NamespaceCondition> reported = conditions(cached.get());
        return cachedContent
                .findHeld(name)
                .map(sweep -> NamespaceConditions.after(reported, sweep, term.clock().instant()))
                .filter(reported::equals)
                .isPresent();
    }

    private Optional<Duration> pass(String name) throws InterruptedException {
        Optional<Namespace> found = namespaces.find("", name);
        if (found.isEmpty() || !TerminatingNamespaces.isTerminating(found.get())) {
            timelines.forget(name);
            remainders.remove(name);
            return Optional.empty();
        }
        Namespace namespace = found.get();
        if (!finalizers(namespace).contains(FINALIZER)) {
            removeIfFinalized(namespace);
            return Optional.empty();
        }
        ReconcileTime time = timelines.begin(name);
        Instant began = time.now();
        Instant deletedAt =
                time.steady(
                        Timestamps.parse(namespace.getMetadata().getDeletionTimestamp())
                                .orElseThrow());
        boolean late = Sweep.late(deletedAt, began);
        Optional<Remainder> before = Optional.ofNullable(remainders.get(name));
        Sweep sweep =
                content.sweep(
                        name,
                        before.filter(Remainder::complete)
                                .map(Remainder::resources)
                                .orElse(Set.of()));
        namespace = writeConditionsIfAllowed(namespace, sweep);
        if (!sweep.clean()) {
            // A new leader continues the backoff of the last one.
            var remainder = Remainder.of(sweep, before, before.isEmpty() ? deletedAt : began, late);
            remainders.put(name, remainder);
            return Optional.of(remainder.pause(began));
        }
        remainders.remove(name);
        if (!late) {
            return Optional.of(Duration.between(began, deletedAt.plus(Sweep.SETTLE)));
        }
        finish(namespace);
        return Optional.empty();
    }

    /** The conditions only inform: a policy that rejects them must not hold an empty namespace. */
    private Namespace writeConditionsIfAllowed(Namespace namespace, Sweep sweep)
            throws InterruptedException {
        try {
            return writeConditions(namespace, sweep);
        } catch (ApiClientException e) {
            if (e.isConflict() || !sweep.clean()) {
                throw e;
            }
            log.atWarn()
                    .addKeyValue("namespace", namespace.getMetadata().getName())
                    .addKeyValue("reason", e.getMessage())
                    .log("conditions of an empty namespace were not written");
            return namespace;
        }
    }

    private Namespace writeConditions(Namespace namespace, Sweep sweep)
            throws InterruptedException {
        List<NamespaceCondition> before = conditions(namespace);
        List<NamespaceCondition> after =
                NamespaceConditions.after(before, sweep, term.clock().instant());
        if (after.equals(before)) {
            return namespace;
        }
        return namespaces.updateStatus(
                new NamespaceBuilder(namespace)
                        .editOrNewStatus()
                        .withPhase("Terminating")
                        .withConditions(after)
                        .endStatus()
                        .build());
    }

    /** Gives up our finalizer; with the last one the server removes the namespace. */
    private void finish(Namespace namespace) throws InterruptedException {
        try {
            Namespace finalized =
                    namespaces.updateSubresource(
                            new NamespaceBuilder(namespace)
                                    .editSpec()
                                    .withFinalizers(
                                            finalizers(namespace).stream()
                                                    .filter(one -> !one.equals(FINALIZER))
                                                    .toList())
                                    .endSpec()
                                    .build(),
                            "finalize");
            removeIfFinalized(finalized);
        } catch (ApiClientException e) {
            if (!e.isNotFound()) {
                throw e;
            }
        }
    }

    /** A server may keep a namespace whose last finalizer is gone until it is asked once more. */
    private void removeIfFinalized(Namespace namespace) throws InterruptedException {
        if (!finalizers(namespace).isEmpty()) {
            return;
        }
        try {
            boolean _ = namespaces.delete(namespace);
        } catch (ApiClientException e) {
            if (!e.isConflict()) {
                throw e;
            }
        }
    }

    private static List<NamespaceCondition> conditions(Namespace namespace) {
        return namespace.getStatus() == null || namespace.getStatus().getConditions() == null
                ? List.of()
                : namespace.getStatus().getConditions();
    }

    private static List<String> finalizers(Namespace namespace) {
        return namespace.getSpec() == null || namespace.getSpec().getFinalizers() == null
                ? List.of()
                : namespace.getSpec().getFinalizers();
    }
}
