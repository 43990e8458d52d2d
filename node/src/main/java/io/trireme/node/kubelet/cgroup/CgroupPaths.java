package io.trireme.node.kubelet.cgroup;

import io.fabric8.kubernetes.api.model.Pod;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The paths that a cgroup can have: one under each cgroup driver, relative to the root. */
public final class CgroupPaths {
    private CgroupPaths() {}

    public static List<Path> ofAllPods() {
        return of(CgroupName.KUBEPODS);
    }

    public static List<Path> ofPod(Pod pod) {
        return of(CgroupName.ofClass(pod).pod(pod.getMetadata().getUid()));
    }

    public static List<Path> ofPodInAnyClass(String uid) {
        return Stream.of(CgroupName.KUBEPODS, CgroupName.BURSTABLE, CgroupName.BEST_EFFORT)
                .flatMap(qosClass -> of(qosClass.pod(uid)).stream())
                .toList();
    }

    private static List<Path> of(CgroupName name) {
        return List.of(name.path(false), name.path(true));
    }
}
