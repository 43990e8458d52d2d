package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeMount;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The paths inside a volume at which containers mount other volumes. */
final class NestedMounts {
    private NestedMounts() {}

    /** The mount points directly in one mount, without those inside another of them. */
    static List<List<FileName>> below(Container container, VolumeMount outer) {
        List<FileName> prefix = FileName.of(outer.getMountPath()).components();
        List<List<FileName>> paths =
                container.getVolumeMounts().stream()
                        .map(mount -> FileName.of(mount.getMountPath()).components())
                        .filter(path -> isBelow(path, prefix) && !path.contains(FileName.PARENT))
                        .map(path -> path.subList(prefix.size(), path.size()))
                        .toList();
        return paths.stream()
                .filter(path -> paths.stream().noneMatch(other -> isBelow(path, other)))
                .toList();
    }

    /**
     * The directories of a volume that lead to a mount point of any container. There are none if a
     * subPath is mounted, because the links in such a directory would lead out of that mount.
     */
    static Set<List<FileName>> parents(Pod pod, String volume) {
        var parents = new HashSet<List<FileName>>();
        var containers = new ArrayList<>(pod.getSpec().getInitContainers());
        containers.addAll(pod.getSpec().getContainers());
        for (Container container : containers) {
            for (VolumeMount mount : container.getVolumeMounts()) {
                if (!mount.getName().equals(volume)) {
                    continue;
                }
                if (!isWhole(mount)) {
                    return Set.of();
                }
                for (List<FileName> path : below(container, mount)) {
                    for (int length = 1; length < path.size(); length++) {
                        parents.add(path.subList(0, length));
                    }
                }
            }
        }
        return parents;
    }

    private static boolean isWhole(VolumeMount mount) {
        return Stream.of(mount.getSubPath(), mount.getSubPathExpr())
                .allMatch(path -> path == null || path.isEmpty());
    }

    private static boolean isBelow(List<FileName> path, List<FileName> prefix) {
        return path.size() > prefix.size() && path.subList(0, prefix.size()).equals(prefix);
    }
}
