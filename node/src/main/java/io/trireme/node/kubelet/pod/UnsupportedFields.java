package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;

import java.util.ArrayList;
import java.util.List;

/** The fields of a pod that the kubelet cannot honour. Each is reported in an Event. */
public final class UnsupportedFields {
    private UnsupportedFields() {}

    /** The fields without which the pod would be unsafe or broken. It does not start. */
    public static List<String> blocking(Pod pod, RuntimeFeatures runtime) {
        var fields = new ArrayList<String>();
        PodSpec spec = pod.getSpec();
        if (Boolean.FALSE.equals(spec.getHostUsers()) && !runtime.userNamespaces()) {
            fields.add("spec.hostUsers: false (needs containerd 2.0 and runc 1.2)");
        }
        if (spec.getSecurityContext() != null
                && "Strict".equals(spec.getSecurityContext().getSupplementalGroupsPolicy())
                && !runtime.supplementalGroupsPolicy()) {
            fields.add("spec.securityContext.supplementalGroupsPolicy (needs containerd 2.0)");
        }
        for (var volume : spec.getVolumes()) {
            if (volume.getImage() != null && !runtime.imageVolumes()) {
                fields.add("spec.volumes{" + volume.getName() + "}.image (needs containerd 2.1)");
            }
        }
        for (var container : PodContainer.of(pod)) {
            String path = container.fieldPath();
            if (!runtime.recursiveReadOnly()
                    && container.spec().getVolumeMounts().stream()
                            .anyMatch(mount -> "Enabled".equals(mount.getRecursiveReadOnly()))) {
                fields.add(path + ".volumeMounts.recursiveReadOnly (needs containerd 2.0)");
            }
        }
        return fields;
    }

    /** The fields that have no effect. The pod runs without them. */
    public static List<String> ignored(Pod pod) {
        var fields = new ArrayList<String>();
        for (String key :
                List.of("kubernetes.io/ingress-bandwidth", "kubernetes.io/egress-bandwidth")) {
            if (pod.getMetadata().getAnnotations().containsKey(key)) {
                fields.add("the annotation " + key);
            }
        }
        return fields;
    }
}
