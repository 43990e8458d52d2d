package io.trireme.controllers.service;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.workload.DependentNames;
import io.trireme.controllers.workload.Owners;

import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What all slices of an owner have in common.
 *
 * @param annotations all that a slice has; empty for those that it has anyway
 */
public record SliceTemplate(
        HasMetadata owner,
        SortedMap<String, String> labels,
        Optional<SortedMap<String, String>> annotations) {
    /** The label that says who keeps a slice; others may make slices for the same Service. */
    static final String MANAGED_BY_LABEL = "endpointslice.kubernetes.io/managed-by";

    /** The labels by which the slices of a Service and of one writer are found. */
    public static Map<String, String> ownLabels(String service, String managedBy) {
        return new TreeMap<>(
                Map.of(ClusterCaches.SERVICE_LABEL, service, MANAGED_BY_LABEL, managedBy));
    }

    /** Whether a slice belongs to this very owner and not to an earlier one of the same name. */
    boolean owns(EndpointSlice slice) {
        return Owners.isControlledBy(slice, owner);
    }

    /** Whether a stored slice has these labels and annotations. */
    boolean describes(EndpointSlice slice) {
        return labels.equals(slice.getMetadata().getLabels())
                && annotations.filter(wanted -> !wanted.equals(annotationsOf(slice))).isEmpty();
    }

    EndpointSlice fill(SliceContent content) {
        var base =
                content.before()
                        .map(EndpointSliceBuilder::new)
                        .orElseGet(() -> emptySlice(content.family()));
        OwnerReference reference =
                Owners.controllerReference(owner, owner.getApiVersion(), owner.getKind());
        base.editMetadata().withLabels(labels).withOwnerReferences(reference).endMetadata();
        annotations.ifPresent(all -> base.editMetadata().withAnnotations(all).endMetadata());
        return base.withEndpoints(content.endpoints()).withPorts(content.ports()).build();
    }

    private EndpointSliceBuilder emptySlice(String family) {
        String name = owner.getMetadata().getName();
        return new EndpointSliceBuilder()
                .withNewMetadata()
                .withGenerateName(DependentNames.prefix(name))
                .withNamespace(owner.getMetadata().getNamespace())
                .endMetadata()
                .withAddressType(family);
    }

    private static Map<String, String> annotationsOf(EndpointSlice slice) {
        var annotations = slice.getMetadata().getAnnotations();
        return annotations == null ? Map.of() : annotations;
    }
}
