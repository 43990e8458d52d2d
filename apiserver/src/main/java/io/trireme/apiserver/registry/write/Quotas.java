package io.trireme.apiserver.registry.write;

import io.trireme.api.GroupResource;
import io.trireme.api.quota.QuotaPlan;
import io.trireme.api.quota.QuotaPlan.Charge;
import io.trireme.api.quota.QuotaPlan.Outcome;
import io.trireme.api.quota.RelatedObjects;
import io.trireme.api.quota.Usage;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.registry.admission.LiveReader;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.object.Attached;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.ObjectStorage;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.object.Trees;
import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.KeyRange;
import io.trireme.store.Operation;
import io.trireme.store.Revision;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * ResourceQuotas: what a write uses is added up in its own transaction, under the condition that
 * the quota is still the one that was read. So the sum is exact, and never above the limit, however
 * many servers write at once. Where this server's cache shows no quota, a create is made under the
 * condition that there is none.
 */
public final class Quotas {
    private static final int LOCKS = 64;
    private static final GroupResource PODS = new GroupResource("", "pods");
    private static final GroupResource CLAIMS =
            new GroupResource("resource.k8s.io", "resourceclaims");
    private static final GroupResource CLASSES =
            new GroupResource("resource.k8s.io", "deviceclasses");

    private final Resource quotas;
    private final ObjectStorage storage;
    private final Ownership ownership;
    private final ObjectReader cached;
    private final LiveReader stored;

    /** Writers of one server take turns, by namespace, rather than spoil each other's condition. */
    private final List<ReentrantLock> locks =
            IntStream.range(0, LOCKS).mapToObj(_ -> new ReentrantLock()).toList();

    public Quotas(
            Resource quotas,
            ObjectStorage storage,
            Ownership ownership,
            ObjectReader cached,
            LiveReader stored) {
        this.cached = cached;
        this.stored = stored;
        this.quotas = quotas;
        this.storage = storage;
        this.ownership = ownership;
    }

    /** Writes while nobody else on this server writes what counts in the same namespace. */
    <T> T inTurn(WriteContext context, Supplier<T> write) throws InterruptedException {
        if (context.namespace().isEmpty() || inCache(context).isEmpty()) {
            return write.get();
        }
        var lock = locks.get(Math.floorMod(context.namespace().hashCode(), LOCKS));
        lock.lockInterruptibly();
        try {
            return write.get();
        } finally {
            lock.unlock();
        }
    }

    /**
     * What must be written with an object.
     *
     * @param before empty for a new object
     * @param again whether what was attached before did not hold, so that the store is to be asked
     * @throws io.trireme.api.status.ApiStatusException 403: a quota does not allow it
     */
    Attached charge(
            WriteContext context, ObjectNode object, Optional<ObjectNode> before, boolean again) {
        if (context.namespace().isEmpty()) {
            return Attached.NOTHING;
        }
        var counted = Usage.of(resource(context));
        if (counted.isEmpty()
                || (before.isPresent()
                        && !counted.get().changes(context.subresource(), object, before.get()))) {
            return Attached.NOTHING;
        }
        var range = KeyRange.prefix(quotas.key(context.namespace(), ""));
        var live =
                again || !inCache(context).isEmpty()
                        ? storage.read(range).stream().map(StoredObject::tree).toList()
                        : List.<ObjectNode>of();
        if (live.isEmpty()) {
            return before.isPresent() ? Attached.NOTHING : none(range);
        }
        var usage = counted.get().among(related(context.namespace()));
        var outcome =
                context.subresource().equals("status")
                        ? QuotaPlan.ofStatus(live, usage, object, before)
                        : QuotaPlan.of(live, usage, object, before);
        return switch (outcome) {
            case Outcome.Refused(String reason) ->
                    throw Failures.forbidden(
                            resource(context), ObjectMeta.name(object), reason, List.of());
            case Outcome.Allowed(var charges) ->
                    context.dryRun() ? Attached.NOTHING : attached(context, charges);
        };
    }

    private RelatedObjects related(String namespace) {
        return new RelatedObjects(
                name -> find(CLASSES, "", name),
                name -> find(PODS, namespace, name),
                () -> cached.list(CLAIMS, namespace));
    }

    private Optional<ObjectNode> find(GroupResource resource, String namespace, String name) {
        return cached.find(resource, namespace, name)
                .or(() -> stored.read(resource, namespace, name));
    }

    private static GroupResource resource(WriteContext context) {
        return context.resource().name();
    }

    private List<CachedObject> inCache(WriteContext context) {
        return quotas.cache().snapshot().namespace(context.namespace());
    }

    private static Attached none(KeyRange range) {
        var absent =
                new Compare.NumericField(range, Compare.Field.CREATED, Compare.Relation.EQUAL, 0);
        return new Attached(List.of(absent), List.of());
    }

    private Attached attached(WriteContext context, List<Charge> charges) {
        var compares = new ArrayList<Compare>();
        var operations = new ArrayList<Operation>();
        for (var charge : charges) {
            var before = charge.quota();
            var key = quotas.key(context.namespace(), ObjectMeta.name(before));
            var revision = new Revision(Long.parseLong(ObjectMeta.text(before, "resourceVersion")));
            var after = ownership.updated(statusOf(before), before, charge.charged());
            compares.add(new Compare.ModRevision(key, revision));
            operations.add(new Operation.Put(key, Bytes.wrap(Trees.stored(after))));
        }
        return new Attached(compares, operations);
    }

    private WriteContext statusOf(ObjectNode quota) {
        return WriteContext.ofServer(
                quotas, ObjectMeta.namespace(quota), ObjectMeta.name(quota), "status");
    }
}
