package io.trireme.controllers.workload;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;

import java.util.List;
import java.util.Optional;

/** Owner references, as controllers set and read them. */
public final class Owners {
    private Owners() {}

    /** The reference of the controller that owns an object, if one does. */
    public static Optional<OwnerReference> controllerOf(HasMetadata object) {
        return controllerOf(object.getMetadata());
    }

    public static Optional<OwnerReference> controllerOf(ObjectMeta metadata) {
        return references(metadata).stream()
                .filter(reference -> Boolean.TRUE.equals(reference.getController()))
                .findFirst();
    }

    /** All owner references of an object. */
    public static List<OwnerReference> references(ObjectMeta metadata) {
        List<OwnerReference> references = metadata.getOwnerReferences();
        return references == null ? List.of() : references;
    }

    /** Whether this very owner, by uid, controls the object. */
    public static boolean isControlledBy(HasMetadata object, HasMetadata owner) {
        return controllerOf(object)
                .filter(reference -> reference.getUid().equals(owner.getMetadata().getUid()))
                .isPresent();
    }

    /**
     * The reference of a pod's generated ResourceClaim, which does not block the pod's deletion.
     */
    public static OwnerReference claimReference(Pod pod) {
        OwnerReference reference = controllerReference(pod, "v1", "Pod");
        reference.setBlockOwnerDeletion(null);
        return reference;
    }

    /** The reference that makes {@code owner} the controller of an object. */
    public static OwnerReference controllerReference(
            HasMetadata owner, String apiVersion, String kind) {
        return new OwnerReferenceBuilder()
                .withApiVersion(apiVersion)
                .withKind(kind)
                .withName(owner.getMetadata().getName())
                .withUid(owner.getMetadata().getUid())
                .withController(true)
                .withBlockOwnerDeletion(true)
                .build();
    }
}
