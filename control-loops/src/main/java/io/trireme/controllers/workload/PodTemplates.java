package io.trireme.controllers.workload;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;

/** How controllers make pods from their object's template. */
public final class PodTemplates {
    private PodTemplates() {}

    /**
     * A new pod of a template. Unless the caller names it the server completes its name.
     *
     * @param reference makes {@code owner} its controller
     */
    public static Pod newPod(
            HasMetadata owner, OwnerReference reference, PodTemplateSpec template) {
        ObjectMeta metadata =
                template.getMetadata() == null ? new ObjectMeta() : template.getMetadata();
        return new PodBuilder()
                .withNewMetadata()
                .withGenerateName(DependentNames.prefix(owner.getMetadata().getName()))
                .withNamespace(owner.getMetadata().getNamespace())
                .withLabels(metadata.getLabels())
                .withAnnotations(metadata.getAnnotations())
                .withFinalizers(metadata.getFinalizers())
                .withOwnerReferences(reference)
                .endMetadata()
                .withSpec(template.getSpec())
                .build();
    }
}
