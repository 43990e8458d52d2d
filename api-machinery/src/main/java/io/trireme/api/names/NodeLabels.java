package io.trireme.api.names;

import java.util.Set;

/** The labels that a node may set on its own Node (KEP-279). */
public final class NodeLabels {
    private static final Set<String> OF_KUBELET =
            Set.of(
                    "kubernetes.io/hostname",
                    "kubernetes.io/os",
                    "kubernetes.io/arch",
                    "beta.kubernetes.io/os",
                    "beta.kubernetes.io/arch",
                    "beta.kubernetes.io/instance-type",
                    "topology.kubernetes.io/zone",
                    "topology.kubernetes.io/region",
                    "failure-domain.beta.kubernetes.io/zone",
                    "failure-domain.beta.kubernetes.io/region");

    private NodeLabels() {}

    /** Whether a label is in Kubernetes' own domains and not one of those meant for kubelets. */
    public static boolean isRestricted(String key) {
        String domain = "." + key.substring(0, Math.max(0, key.indexOf('/')));
        return (domain.endsWith(".kubernetes.io") || domain.endsWith(".k8s.io"))
                && !OF_KUBELET.contains(key)
                && !domain.endsWith(".kubelet.kubernetes.io")
                && !domain.endsWith(".node.kubernetes.io");
    }
}
