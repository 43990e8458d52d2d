package io.trireme.controllers.resourcequota;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaSpec;
import io.trireme.api.GroupResource;
import io.trireme.api.quantity.Quantity;
import io.trireme.api.quota.Recount;
import io.trireme.api.quota.RelatedObjects;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.device.DeviceClass;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * What the cached objects of a namespace use of its quotas. An object is read once for each of its
 * changes and each quota, not for each count: a namespace may have thousands of pods. Any thread
 * may use it, one for each quota.
 */
final class CountedObjects {
    private static final ObjectNode ANY = JsonNodeFactory.instance.objectNode();

    /** What an object used in the version that was read. */
    private record Use(String uid, String version, SortedMap<String, Quantity> amounts) {
        boolean isOf(ObjectMeta object) {
            return uid.equals(object.getUid())
                    && version.equals(object.getResourceVersion())
                    // One that is being deleted may stop to count without a change.
                    && object.getDeletionTimestamp() == null;
        }
    }

    /** The last count of a quota. */
    private record Known(ResourceQuotaSpec spec, Map<GroupResource, Map<ObjectKey, Use>> uses) {}

    private final Map<GroupResource, Informer<? extends HasMetadata>> whole;
    private final MetadataCaches metadata;
    private final Function<HasMetadata, ObjectNode> reader;
    private final Map<ObjectKey, Known> knownByQuota = new ConcurrentHashMap<>();

    /**
     * @param whole caches of resources whose objects say how much they use; of others their number
     *     is enough
     * @param reader makes JSON of an object
     */
    CountedObjects(
            Map<GroupResource, Informer<? extends HasMetadata>> whole,
            MetadataCaches metadata,
            Function<HasMetadata, ObjectNode> reader) {
        this.whole = requireNonNull(whole, "whole");
        this.metadata = requireNonNull(metadata, "metadata");
        this.reader = requireNonNull(reader, "reader");
    }

    /**
     * What each object of the quota's namespace uses, for the resources that can be counted: the
     * server may not have one, or not yet.
     */
    Map<GroupResource, List<SortedMap<String, Quantity>>> uses(
            ResourceQuota quota, Recount recount, Set<GroupResource> resources, Instant now) {
        String namespace = quota.getMetadata().getNamespace();
        Known before = knownByQuota.get(ObjectKey.of(quota));
        boolean sameSpec = before != null && before.spec().equals(quota.getSpec());
        var known = new Known(quota.getSpec(), new HashMap<>());
        var uses = new LinkedHashMap<GroupResource, List<SortedMap<String, Quantity>>>();
        for (GroupResource resource : resources) {
            Informer<? extends HasMetadata> cache = whole.get(resource);
            if (cache == null) {
                numbered(resource)
                        .map(objects -> objects.listNamespace(namespace).size())
                        .map(size -> Collections.nCopies(size, recount.use(resource, ANY, now)))
                        .ifPresent(all -> uses.put(resource, all));
            } else if (cache.hasSynced()) {
                Map<ObjectKey, Use> read =
                        read(
                                cache.listNamespace(namespace),
                                sameSpec && !recount.dependsOnRelated(resource)
                                        ? before.uses().getOrDefault(resource, Map.of())
                                        : Map.of(),
                                object -> recount.use(resource, reader.apply(object), now));
                known.uses().put(resource, read);
                uses.put(resource, read.values().stream().map(Use::amounts).toList());
            }
        }
        knownByQuota.put(ObjectKey.of(quota), known);
        return uses;
    }

    private static Map<ObjectKey, Use> read(
            List<? extends HasMetadata> objects,
            Map<ObjectKey, Use> before,
            Function<HasMetadata, SortedMap<String, Quantity>> use) {
        Map<ObjectKey, Use> read = new HashMap<>();
        SortedMap<String, Quantity> last = new TreeMap<>();
        for (HasMetadata object : objects) {
            ObjectKey key = ObjectKey.of(object);
            ObjectMeta metadata = object.getMetadata();
            Use known = before.get(key);
            if (known == null || !known.isOf(metadata)) {
                SortedMap<String, Quantity> amounts = use.apply(object);
                // Neighbours most often have the same template: their amounts are kept once.
                known =
                        new Use(
                                metadata.getUid(),
                                metadata.getResourceVersion(),
                                amounts.equals(last) ? last : amounts);
            }
            last = known.amounts();
            read.put(key, known);
        }
        return read;
    }

    /** For one count. */
    RelatedObjects related(String namespace, Informer<DeviceClass> classes) {
        var claims = whole.get(QuotaWaker.CLAIMS);
        return new RelatedObjects(
                name -> classes.find(new ObjectKey("", name)).map(reader),
                name -> whole.get(QuotaWaker.PODS).find(new ObjectKey(namespace, name)).map(reader),
                Suppliers.memoize(
                        () -> claims.listNamespace(namespace).stream().map(reader).toList()));
    }

    boolean hasClaims(String namespace) {
        return !whole.get(QuotaWaker.CLAIMS).listNamespace(namespace).isEmpty();
    }

    /** Drops what is known for a quota that is gone. */
    void forget(ObjectKey quota) {
        knownByQuota.remove(quota);
    }

    private Optional<? extends Informer<? extends HasMetadata>> numbered(GroupResource resource) {
        return metadata.catalog()
                .flatMap(catalog -> catalog.find(resource))
                .flatMap(metadata::objects)
                .filter(Informer::hasSynced);
    }

    /**
     * Waits until the caches have all objects that were charged to this version of the quota.
     * Returns false if one lags.
     */
    boolean awaitCharged(ResourceQuota quota, Collection<GroupResource> resources, Duration limit)
            throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        for (GroupResource resource : resources) {
            Informer<? extends HasMetadata> cache = whole.get(resource);
            Optional<? extends Informer<? extends HasMetadata>> found =
                    cache == null ? numbered(resource) : Optional.of(cache);
            var left = Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
            if (found.isPresent()
                    && !found.get().awaitRevision(quota.getMetadata().getResourceVersion(), left)
                    && !hasStoredObjects(
                            found.get(), resource, quota.getMetadata().getNamespace())) {
                return false;
            }
        }
        return true;
    }

    /** A cache without events stays at an old revision. Only a list tells it from one that lags. */
    private boolean hasStoredObjects(
            Informer<? extends HasMetadata> cache, GroupResource resource, String namespace)
            throws InterruptedException {
        var known = metadata.catalog();
        var served = (known.isPresent() ? known.get() : metadata.readCatalog()).find(resource);
        if (served.isEmpty()) {
            return true;
        }
        for (var object : metadata.reader(served.get()).list(namespace, ListOptions.ALL).items()) {
            if (!cache.awaitRevision(object.getMetadata().getResourceVersion(), Duration.ZERO)) {
                return false;
            }
        }
        return true;
    }
}
