package io.trireme.apiserver.registry.write;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;

import io.trireme.api.GroupResource;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.cache.CacheMemory;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.StoredObject;

import java.util.Optional;

/**
 * The check that rejects writes with 507 before stored objects fill the heap.
 *
 * <p>At the limit, creates and updates that raise an object's cost are rejected. A reserve of an
 * eighth above the limit admits what keeps a cluster running: small updates and Leases. Tenants can
 * use that up, so another sixteenth is left for the server's own objects and the Leases of leaders
 * and nodes. Deletes, updates of objects that are being deleted, Lease renewals and node status are
 * always admitted. Events may use only a quarter of the limit, so that a flood of them does not
 * block other writes.
 */
public final class HeapQuota {
    /** Growth that the reserve admits, such as a longer number or one more condition. */
    private static final int SMALL_GROWTH_BYTES = 512;

    /** A Lease or a node that costs more is not treated as a heartbeat. */
    private static final int LEASE_BYTES_MAX = 8 << 10;

    private static final int NODE_BYTES_MAX = 256 << 10;

    /** Growth of an object that is being deleted, such as the final status of a pod. */
    private static final int TERMINATING_GROWTH_BYTES = 16 << 10;

    private static final GroupResource EVENTS = new GroupResource("", "events");

    private HeapQuota() {}

    public static void register(CacheMemory memory, MetricRegistry metrics) {
        metrics.<Gauge<Long>>gauge("trireme_object_memory_bytes", () -> memory::costBytes);
        metrics.<Gauge<Long>>gauge("trireme_object_memory_limit_bytes", () -> memory::costBytesMax);
    }

    /**
     * @throws ApiStatusException 507 if there is no memory for another object
     */
    static void admitCreate(WriteContext context) {
        var cache = context.resource().cache();
        var memory = cache.memory();
        if (memory.costBytes() >= limit(context, isLease(context))) {
            throw full(memory);
        }
        long eventBytesMax = memory.costBytesMax() / 4;
        if (cache.resource().equals(EVENTS) && cache.snapshot().costBytes() >= eventBytesMax) {
            throw insufficient(
                    "Events have reached their share of the server's memory (%d MiB): new ones are rejected until older ones expire or are deleted"
                            .formatted(eventBytesMax >> 20));
        }
    }

    /**
     * @param json the object as it is going to be stored
     * @throws ApiStatusException 507 if the object grows and there is no memory for that
     */
    static void admitUpdate(WriteContext context, StoredObject live, byte[] json) {
        var cache = context.resource().cache();
        var memory = cache.memory();
        if (memory.costBytes() < memory.costBytesMax()) {
            return;
        }
        int cost = cache.costOf(json);
        int growth = cost - cache.costOf(live.json().bytes());
        boolean reserved = memory.costBytes() < limit(context, growth <= SMALL_GROWTH_BYTES);
        if (growth > 0
                && !reserved
                && !isHeartbeat(context, cost)
                && !(growth <= TERMINATING_GROWTH_BYTES && ObjectMeta.deleting(live.tree()))) {
            throw full(memory);
        }
    }

    private static long limit(WriteContext context, boolean mayUseReserve) {
        long limit = context.resource().cache().memory().costBytesMax();
        if (context.isServersOwn() || (mayUseReserve && context.isSystemLease())) {
            return limit / 16 * 19;
        }
        return mayUseReserve ? limit / 8 * 9 : limit;
    }

    private static boolean isLease(WriteContext context) {
        return context.resource().is("coordination.k8s.io", "leases");
    }

    private static boolean isHeartbeat(WriteContext context, int cost) {
        boolean nodeStatus =
                context.resource().is("", "nodes") && context.subresource().equals("status");
        return (isLease(context) && cost <= LEASE_BYTES_MAX)
                || (nodeStatus && cost <= NODE_BYTES_MAX);
    }

    private static ApiStatusException full(CacheMemory memory) {
        return insufficient(
                "stored objects have reached their share of the server's memory (%d of %d MiB): delete objects, or raise TRIREME_HEAP_MAX on all servers; reads and deletes still work"
                        .formatted(memory.costBytes() >> 20, memory.costBytesMax() >> 20));
    }

    private static ApiStatusException insufficient(String message) {
        return new ApiStatusException(
                new ApiStatus(507, "InsufficientStorage", message, Optional.empty()));
    }
}
