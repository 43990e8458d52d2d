package io.trireme.controllers.statefulset;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.trireme.controllers.workload.Owners;
import io.trireme.controllers.workload.PodTemplates;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What tells the pods of a StatefulSet apart and stays when one is replaced: its name, by which its
 * Service finds it, and labels that carry its name, ordinal and revision.
 */
final class PodIdentity {
    static final String POD_NAME = "statefulset.kubernetes.io/pod-name";
    static final String POD_INDEX = "apps.kubernetes.io/pod-index";
    static final String REVISION = "controller-revision-hash";

    private static final Pattern NAME = Pattern.compile("(.+)-(0|[1-9][0-9]{0,9})");

    private PodIdentity() {}

    static OwnerReference reference(StatefulSet set) {
        return Owners.controllerReference(set, "apps/v1", "StatefulSet");
    }

    static String podName(StatefulSet set, long ordinal) {
        return set.getMetadata().getName() + "-" + ordinal;
    }

    /** The ordinal in a pod's name, if it is a name that this set gives. */
    static Optional<Long> ordinal(StatefulSet set, Pod pod) {
        Matcher name = NAME.matcher(pod.getMetadata().getName());
        return name.matches() && name.group(1).equals(set.getMetadata().getName())
                ? Optional.of(Long.valueOf(name.group(2)))
                : Optional.empty();
    }

    /** The revision a pod was made from, empty if it doesn't say. */
    static String revision(Pod pod) {
        Map<String, String> labels = pod.getMetadata().getLabels();
        return labels == null ? "" : labels.getOrDefault(REVISION, "");
    }

    static Pod newPod(StatefulSet set, StatefulSetState.Version version, long ordinal) {
        String name = podName(set, ordinal);
        String service = set.getSpec().getServiceName();
        Pod pod = PodTemplates.newPod(set, reference(set), version.template());
        return new PodBuilder(pod)
                .editMetadata()
                .withName(name)
                .addToLabels(POD_NAME, name)
                .addToLabels(POD_INDEX, Long.toString(ordinal))
                .addToLabels(REVISION, version.name())
                .endMetadata()
                .editOrNewSpec()
                .withHostname(name)
                .withSubdomain(service == null || service.isEmpty() ? null : service)
                .withVolumes(ClaimTemplates.volumes(set, ordinal, pod))
                .endSpec()
                .build();
    }

    /**
     * The pod with the labels and volumes that its ordinal asks for, if it lacks any: it was
     * adopted, or someone took a label away. Volumes of a pod can't change, so the server will
     * refuse them, and say so in an event.
     */
    static Optional<Pod> repaired(StatefulSet set, long ordinal, Pod pod) {
        String name = pod.getMetadata().getName();
        Map<String, String> labels = pod.getMetadata().getLabels();
        boolean named = labels != null && name.equals(labels.get(POD_NAME));
        boolean stored = ClaimTemplates.mounted(set, ordinal, pod);
        if (named && stored) {
            return Optional.empty();
        }
        return Optional.of(
                new PodBuilder(pod)
                        .editMetadata()
                        .addToLabels(POD_NAME, name)
                        .addToLabels(POD_INDEX, Long.toString(ordinal))
                        .endMetadata()
                        .editSpec()
                        .withVolumes(
                                stored
                                        ? pod.getSpec().getVolumes()
                                        : ClaimTemplates.volumes(set, ordinal, pod))
                        .endSpec()
                        .build());
    }
}
