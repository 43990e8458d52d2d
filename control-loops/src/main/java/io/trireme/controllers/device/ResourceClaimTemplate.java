package io.trireme.controllers.device;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import io.trireme.client.json.ObjectCodec;

/** The template from which each pod that names it gets a claim of its own. */
@Group(DeviceObject.GROUP)
@Version("v1")
public final class ResourceClaimTemplate extends DeviceObject implements Namespaced {
    /** A claim with the template's spec, and a copy of its labels and annotations. */
    public ResourceClaim newClaim() {
        return ResourceClaim.of(
                spec.hasNonNull("metadata")
                        ? ObjectCodec.fromTree(spec.get("metadata"), ObjectMeta.class)
                        : new ObjectMeta(),
                spec.path("spec"));
    }
}
