package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.kubelet.pod.PodContainer;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The volumes that a pod's containers use. As in Kubernetes, the others are not set up. */
public final class UsedVolumes {
    private UsedVolumes() {}

    /** The volumes of a container's mounts, devices and environment files. */
    public static List<String> namesOf(Container container) {
        var names = new ArrayList<String>();
        container.getVolumeMounts().forEach(mount -> names.add(mount.getName()));
        container.getVolumeDevices().forEach(device -> names.add(device.getName()));
        for (var variable : container.getEnv()) {
            if (variable.getValueFrom() != null
                    && variable.getValueFrom().getFileKeyRef() != null) {
                names.add(variable.getValueFrom().getFileKeyRef().getVolumeName());
            }
        }
        return names;
    }

    /**
     * The pod without its unused volumes. Volumes that name one claim share a mount, so they stay
     * or go together.
     */
    public static Pod retainIn(Pod pod) {
        var names = new HashSet<String>();
        PodContainer.of(pod).forEach(container -> names.addAll(namesOf(container.spec())));
        List<Volume> volumes = pod.getSpec().getVolumes();
        Set<String> sources =
                volumes.stream()
                        .filter(volume -> names.contains(volume.getName()))
                        .map(volume -> sourceOf(pod, volume))
                        .collect(Collectors.toSet());
        Predicate<Volume> unused = volume -> !sources.contains(sourceOf(pod, volume));
        if (volumes.stream().noneMatch(unused)) {
            return pod;
        }
        Pod reduced = ObjectCodec.copy(pod);
        reduced.getSpec().getVolumes().removeIf(unused);
        return reduced;
    }

    /** A key that is equal only for volumes that name the same claim. */
    static String sourceOf(Pod pod, Volume volume) {
        return BoundClaim.findName(pod, volume).orElse("inline/" + volume.getName());
    }
}
