package io.trireme.controllers.resourcequota;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.ResourceQuotaStatus;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.api.GroupResource;
import io.trireme.api.quota.Recount;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.ResourceType;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.OwnWrites;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.device.DeviceClass;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Keeps the status of ResourceQuotas. */
public final class ResourceQuotaLoop {
    public static final String NAME = "resourcequota-controller";

    /** As Kubernetes' {@code --resource-quota-sync-period}. */
    private static final Duration RECOUNT_PERIOD = Duration.ofMinutes(5);

    /** Until a resource that a limit names may have appeared. */
    private static final Duration UNKNOWN_CHECK = Duration.ofSeconds(10);

    /** Events reach a cache within milliseconds. */
    private static final Duration LAG_MAX = Duration.ofMillis(500);

    private final Informer<ResourceQuota> cache;
    private final Informer<DeviceClass> classes;
    private final CountedObjects objects;
    private final OwnWrites<ResourceQuota> writes;
    private final LeaderTerm term;
    private final ResourceClient<ResourceQuota> quotas;

    private ResourceQuotaLoop(
            Informer<ResourceQuota> cache,
            Informer<DeviceClass> classes,
            CountedObjects objects,
            OwnWrites<ResourceQuota> writes,
            LeaderTerm term) {
        this.cache = cache;
        this.classes = classes;
        this.objects = objects;
        this.writes = writes;
        this.term = term;
        this.quotas = term.client().resource(ResourceQuota.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            Informer<Pod> pods,
            Informer<Service> services,
            RequiredInformers informers,
            MetadataCaches metadata,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        Informer<ResourceQuota> quotas = informers.informer(ResourceQuota.class);
        var waker = new QuotaWaker(queue, quotas);
        quotas.addHandler(waker.ofQuotas());
        pods.addHandler(waker.ofEndings());
        var classes = informers.optional(ResourceType.of(DeviceClass.class));
        classes.addHandler(waker.ofClasses());
        Map<GroupResource, Informer<? extends HasMetadata>> whole =
                whole(pods, services, informers);
        whole.forEach((resource, cache) -> hear(waker, resource, cache));
        metadata.addHandlers(
                served -> waker.ofObjects(new GroupResource(served.group(), served.resource())));
        var writes = new OwnWrites<>(quotas);
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> {
                    var objects =
                            new CountedObjects(
                                    whole, metadata, one -> (ObjectNode) ObjectCodec.toTree(one));
                    return new ResourceQuotaLoop(quotas, classes, objects, writes, term)::reconcile;
                });
    }

    private static <T extends HasMetadata> void hear(
            QuotaWaker waker, GroupResource resource, Informer<T> cache) {
        cache.addHandler(waker.ofObjects(resource));
    }

    private static Map<GroupResource, Informer<? extends HasMetadata>> whole(
            Informer<Pod> pods, Informer<Service> services, RequiredInformers informers) {
        var whole = new LinkedHashMap<GroupResource, Informer<? extends HasMetadata>>();
        whole.put(QuotaWaker.PODS, pods);
        whole.put(new GroupResource("", "services"), services);
        whole.put(
                new GroupResource("", "persistentvolumeclaims"),
                informers.informer(PersistentVolumeClaim.class));
        whole.put(
                QuotaWaker.CLAIMS,
                // Servers before Kubernetes 1.34 have none.
                informers.optional(ResourceType.of(ResourceClaim.class)));
        return whole;
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        if (cache.find(key).isEmpty()) {
            writes.forget(key);
            objects.forget(key);
            return Optional.empty();
        }
        Optional<ResourceQuota> settled = writes.findSettled(key);
        return settled.isPresent()
                ? recount(key, settled.get())
                : Optional.of(OwnerWrites.CACHE_WAIT);
    }

    private Optional<Duration> recount(ObjectKey key, ResourceQuota quota)
            throws InterruptedException {
        Set<GroupResource> resources = Recount.resources(QuotaWaker.limits(quota));
        if (resources.contains(QuotaWaker.CLAIMS)
                && !classes.hasSynced()
                && objects.hasClaims(key.namespace())) {
            // Without their classes, claims would seem to use no extended resource.
            return Optional.of(LAG_MAX);
        }
        Count count = count(quota, resources);
        if (count.isLower(quota)) {
            if (!objects.awaitCharged(quota, resources, LAG_MAX)) {
                return Optional.of(LAG_MAX);
            }
            count = count(quota, resources);
        }
        if (!count.status().equals(quota.getStatus())) {
            writes.wrote(
                    key,
                    quotas.updateStatus(
                            new ResourceQuotaBuilder(quota).withStatus(count.status()).build()));
        }
        return Optional.of(count.complete() ? RECOUNT_PERIOD : UNKNOWN_CHECK);
    }

    /**
     * A quota's status from the caches.
     *
     * @param complete whether all resources were there to be counted
     */
    private record Count(ResourceQuotaStatus status, boolean complete) {
        boolean isLower(ResourceQuota quota) {
            Map<String, Quantity> before =
                    quota.getStatus() == null || quota.getStatus().getUsed() == null
                            ? Map.of()
                            : quota.getStatus().getUsed();
            return status.getUsed().entrySet().stream()
                    .anyMatch(used ->
                            before.containsKey(used.getKey())
                                    && used.getValue().compareTo(before.get(used.getKey())) < 0);
        }
    }

    private Count count(ResourceQuota quota, Set<GroupResource> resources) {
        var recount =
                Recount.of(
                        (ObjectNode) ObjectCodec.toTree(quota),
                        objects.related(quota.getMetadata().getNamespace(), classes));
        var uses = objects.uses(quota, recount, resources, term.clock().instant());
        var used = new LinkedHashMap<String, Quantity>();
        recount.used(uses)
                .forEach((name, amount) -> used.put(name, new Quantity(amount.toString())));
        var status = new ResourceQuotaStatus();
        status.setHard(quota.getSpec().getHard());
        status.setUsed(used);
        return new Count(status, uses.size() == resources.size());
    }
}
