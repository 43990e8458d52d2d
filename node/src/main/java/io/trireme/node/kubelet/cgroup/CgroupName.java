package io.trireme.node.kubelet.cgroup;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;

import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** A cgroup's place in the tree, such as {@code kubepods, burstable, pod1234}. */
record CgroupName(List<String> parts) {
    static final CgroupName KUBEPODS = new CgroupName(List.of("kubepods"));
    static final CgroupName BURSTABLE = KUBEPODS.child("burstable");
    static final CgroupName BEST_EFFORT = KUBEPODS.child("besteffort");

    static CgroupName ofClass(Pod pod) {
        return switch (requireNonNullElse(pod.getStatus().getQosClass(), "Burstable")) {
            case "Guaranteed" -> KUBEPODS;
            case "BestEffort" -> BEST_EFFORT;
            default -> BURSTABLE;
        };
    }

    CgroupName pod(String uid) {
        return child("pod" + uid);
    }

    private CgroupName child(String part) {
        return new CgroupName(Stream.concat(parts.stream(), Stream.of(part)).toList());
    }

    /** A systemd slice repeats its parents' names, with dashes between them. */
    Path path(boolean systemd) {
        var path = Path.of("");
        var slice = new StringJoiner("-", "", ".slice");
        for (String part : parts) {
            path = path.resolve(systemd ? slice.add(part.replace('-', '_')).toString() : part);
        }
        return path;
    }
}
