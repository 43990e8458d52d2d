package io.trireme.node.kubelet.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;

import java.util.Optional;

/** The names that a pod has on its node. */
public final class PodNames {
    private static final int LABEL_LENGTH_MAX = 63;

    private PodNames() {}

    /** The form in which Kubernetes' messages name a pod: {@code name_namespace(uid)}. */
    public static String describe(Pod pod) {
        var metadata = pod.getMetadata();
        return metadata.getName() + "_" + metadata.getNamespace() + "(" + metadata.getUid() + ")";
    }

    /** The short host name. */
    public static String hostname(Pod pod) {
        if (pod.getSpec().getHostnameOverride() != null) {
            return pod.getSpec().getHostnameOverride();
        }
        String name = requireNonNullElse(pod.getSpec().getHostname(), pod.getMetadata().getName());
        return name.length() <= LABEL_LENGTH_MAX
                ? name
                : name.substring(0, LABEL_LENGTH_MAX).replaceAll("[-.]+$", "");
    }

    /** The fully qualified name, which only a pod with a subdomain has. */
    public static Optional<String> findFqdn(Pod pod, String clusterDomain) {
        String namespace = pod.getMetadata().getNamespace();
        return Optional.ofNullable(pod.getSpec().getSubdomain())
                .filter(_ -> pod.getSpec().getHostnameOverride() == null)
                .map(sub -> String.join(".", hostname(pod), sub, namespace, "svc", clusterDomain));
    }
}
