package io.trireme.apiserver.registry.write;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.StoredObject;

import tools.jackson.databind.JsonNode;

/**
 * The creates and updates that a full store still accepts, because deleting depends on them:
 * leaders and nodes must keep their Leases, and controllers and kubelets must report status and
 * remove finalizers. Each rule bounds what an object can grow to, however often it is written. The
 * server's own objects are few, and it does not become ready without them.
 */
final class OverQuotaWrites {
    private static final int LEASE_BYTES_MAX = 8 << 10;
    private static final int STATUS_BYTES_MAX = 32 << 10;

    /** Room for the writer's entry in managedFields. */
    private static final int RELEASE_GROWTH_BYTES_MAX = 1 << 10;

    private OverQuotaWrites() {}

    static boolean allowsCreate(WriteContext context, byte[] json) {
        return context.isServersOwn() || (isSmallLease(context, json) && context.isSystemLease());
    }

    /**
     * @param json the object as it is going to be stored
     */
    static boolean allowsUpdate(WriteContext context, StoredObject live, byte[] json) {
        int growth = json.length - live.json().bytes().length;
        if (growth < 0 || context.isServersOwn() || isSmallLease(context, json)) {
            return true;
        }
        var before = live.tree();
        var after = Json.parse(json);
        if (context.subresource().equals("status")) {
            // The write may change labels, annotations and managedFields too.
            int metadata = size(after.path("metadata"));
            return growth == 0
                    || (size(after.path("status")) <= STATUS_BYTES_MAX
                            && metadata
                                    <= Math.max(STATUS_BYTES_MAX, size(before.path("metadata"))));
        }
        return holds(after) < holds(before)
                ? growth <= RELEASE_GROWTH_BYTES_MAX
                : growth == 0 && ObjectMeta.deleting(before);
    }

    private static boolean isSmallLease(WriteContext context, byte[] json) {
        return context.resource().is("coordination.k8s.io", "leases")
                && json.length <= LEASE_BYTES_MAX;
    }

    /** Counts what keeps an object, or its owners, from being deleted. */
    private static long holds(JsonNode object) {
        var owners = object.at("/metadata/ownerReferences");
        return owners.valueStream()
                        .filter(owner -> owner.path("blockOwnerDeletion").asBoolean(false))
                        .count()
                + owners.size()
                + object.at("/metadata/finalizers").size();
    }

    private static int size(JsonNode part) {
        return part.isMissingNode() ? 0 : Json.write(part).length;
    }
}
