package io.trireme.controllers.device;

import com.google.common.hash.Hashing;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.workload.Owners;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ResourceClaims that a pod refers to. */
public final class PodResourceClaims {
    private static final int HASH_LENGTH = 8;
    private static final int PREFIX_LENGTH_MAX = 63 - 1 - HASH_LENGTH;

    private PodResourceClaims() {}

    /**
     * A name that every retry and every leader arrives at, so that no claim is created twice.
     *
     * @param variant distinguishes claims of the same purpose
     */
    public static ObjectKey generatedKey(Pod pod, String purpose, String variant) {
        ObjectMeta owner = pod.getMetadata();
        String prefix = owner.getName() + "-" + purpose;
        prefix = prefix.substring(0, Math.min(prefix.length(), PREFIX_LENGTH_MAX));
        String hash =
                Hashing.sha256().hashUnencodedChars(owner.getUid() + purpose + variant).toString();
        return new ObjectKey(
                owner.getNamespace(),
                prefix.replaceFirst("[.-]+$", "") + "-" + hash.substring(0, HASH_LENGTH));
    }

    /** The claim that a scheduler created for the pod's extended resources. */
    public static Optional<ObjectKey> findExtended(Pod pod) {
        return Optional.ofNullable(pod.getStatus())
                .map(PodStatus::getExtendedResourceClaimStatus)
                .map(status ->
                        new ObjectKey(
                                pod.getMetadata().getNamespace(), status.getResourceClaimName()));
    }

    public static List<PodResourceClaim> entries(Pod pod) {
        return pod.getSpec() == null || pod.getSpec().getResourceClaims() == null
                ? List.of()
                : pod.getSpec().getResourceClaims();
    }

    public static List<PodResourceClaimStatus> statuses(Pod pod) {
        return pod.getStatus() == null || pod.getStatus().getResourceClaimStatuses() == null
                ? List.of()
                : pod.getStatus().getResourceClaimStatuses();
    }

    /** The entries with a template that the pod's status does not mention yet. */
    public static List<PodResourceClaim> ungenerated(Pod pod) {
        if (entries(pod).isEmpty()) {
            return List.of();
        }
        Set<String> recorded =
                statuses(pod).stream()
                        .map(PodResourceClaimStatus::getName)
                        .collect(Collectors.toSet());
        return entries(pod).stream()
                .filter(entry ->
                        entry.getResourceClaimTemplateName() != null
                                && !recorded.contains(entry.getName()))
                .toList();
    }

    /** The claims from templates. A status without a claim's name means that none is needed. */
    public static List<ObjectKey> generated(Pod pod) {
        return keys(pod, generatedNames(pod));
    }

    /** The claims that the spec names and the generated ones, each once. */
    public static List<ObjectKey> all(Pod pod) {
        return entries(pod).isEmpty()
                ? List.of()
                : keys(
                        pod,
                        Stream.concat(
                                entries(pod).stream().map(PodResourceClaim::getResourceClaimName),
                                generatedNames(pod)));
    }

    /** Whether the pod may use one of {@link #all}: a generated claim must be its own. */
    public static boolean mayUse(Pod pod, ResourceClaim claim) {
        return Owners.isControlledBy(claim, pod)
                || entries(pod).stream()
                        .anyMatch(entry -> claim.name().equals(entry.getResourceClaimName()));
    }

    private static Stream<String> generatedNames(Pod pod) {
        return statuses(pod).stream().map(PodResourceClaimStatus::getResourceClaimName);
    }

    private static List<ObjectKey> keys(Pod pod, Stream<String> names) {
        return names.filter(Objects::nonNull)
                .distinct()
                .map(name -> new ObjectKey(pod.getMetadata().getNamespace(), name))
                .toList();
    }
}
