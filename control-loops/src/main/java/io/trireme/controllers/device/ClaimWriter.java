package io.trireme.controllers.device;

import static io.trireme.api.kinds.Fields.text;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.controllers.workload.Finalizers;
import io.trireme.controllers.workload.MetadataLists;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Map;
import java.util.Set;

/** The writes to a claim. Each is a conflict unless the given version is still the stored one. */
public final class ClaimWriter {
    private final ResourceClient<ResourceClaim> claims;

    public ClaimWriter(ApiClient client) {
        claims = client.resource(ResourceClaim.class);
    }

    /** Adds or removes the finalizer. */
    public ResourceClaim protect(ResourceClaim claim, boolean wanted) throws InterruptedException {
        String finalizer = ResourceClaim.FINALIZER;
        if (Finalizers.has(claim, finalizer) == wanted) {
            return claim;
        }
        var finalizers =
                wanted ? Finalizers.with(claim, finalizer) : Finalizers.without(claim, finalizer);
        return MetadataLists.set(claims, claim, "finalizers", finalizers).orElse(claim);
    }

    /** Allocates and reserves in one write, so the pod's end always frees the devices. */
    public ResourceClaim allocate(ResourceClaim claim, JsonNode allocation, Pod pod)
            throws InterruptedException {
        // A merge patch would drop the nulls in opaque parameters.
        var allocated = ResourceClaim.of(claim.getMetadata(), claim.spec());
        allocated.status = withConsumer(claim, pod).set("allocation", allocation);
        return claims.updateStatus(allocated);
    }

    public ResourceClaim reserve(ResourceClaim claim, Pod pod) throws InterruptedException {
        return patchStatus(claim, withConsumer(claim, pod));
    }

    /** Removes consumers. With the last one go a scheduler's allocation and its finalizer. */
    public ResourceClaim release(ResourceClaim claim, Set<String> uids)
            throws InterruptedException {
        ObjectNode status = JsonNodeFactory.instance.objectNode();
        ArrayNode remaining =
                status.putArray("reservedFor")
                        .addAll(claim.consumers())
                        .removeIf(one -> uids.contains(text(one, "uid")));
        if (remaining.isEmpty() && Finalizers.has(claim, ResourceClaim.FINALIZER)) {
            status.putNull("reservedFor").putNull("allocation").putNull("devices");
            return protect(patchStatus(claim, status), false);
        }
        return patchStatus(claim, status);
    }

    private static ObjectNode withConsumer(ResourceClaim claim, Pod pod) {
        ObjectNode status = JsonNodeFactory.instance.objectNode();
        status.putArray("reservedFor")
                .addAll(claim.consumers())
                .addObject()
                .put("resource", "pods")
                .put("name", pod.getMetadata().getName())
                .put("uid", pod.getMetadata().getUid());
        return status;
    }

    private ResourceClaim patchStatus(ResourceClaim claim, JsonNode status)
            throws InterruptedException {
        var version = Map.of("resourceVersion", claim.getMetadata().getResourceVersion());
        return claims.patchStatus(
                ObjectKey.of(claim),
                PatchType.MERGE,
                Map.of("metadata", version, "status", status));
    }
}
