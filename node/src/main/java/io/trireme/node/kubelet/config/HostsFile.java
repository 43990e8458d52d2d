package io.trireme.node.kubelet.config;

import io.fabric8.kubernetes.api.model.HostAlias;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.kubelet.pod.PodNames;

import java.util.List;
import java.util.stream.Collectors;

/** The text of a pod's {@code /etc/hosts}. */
public final class HostsFile {
    private static final String STANDARD_ENTRIES =
            """
            # Kubernetes-managed hosts file.
            127.0.0.1\tlocalhost
            ::1\tlocalhost ip6-localhost ip6-loopback
            fe00::0\tip6-localnet
            fe00::0\tip6-mcastprefix
            fe00::1\tip6-allnodes
            fe00::2\tip6-allrouters
            """;

    private HostsFile() {}

    public static String of(Pod pod, List<String> addresses, String clusterDomain) {
        String names =
                PodNames.findFqdn(pod, clusterDomain).map(fqdn -> fqdn + "\t").orElse("")
                        + PodNames.hostname(pod);
        var text = new StringBuilder(STANDARD_ENTRIES);
        addresses.forEach(address -> text.append(address).append('\t').append(names).append('\n'));
        return text + aliases(pod);
    }

    public static String ofHostNetwork(Pod pod, String nodeHostsFile) {
        return "# Kubernetes-managed hosts file (host network).\n" + nodeHostsFile + aliases(pod);
    }

    private static String aliases(Pod pod) {
        List<HostAlias> aliases = pod.getSpec().getHostAliases();
        return aliases.isEmpty()
                ? ""
                : aliases.stream()
                        .map(alias ->
                                alias.getIp()
                                        + "\t"
                                        + String.join("\t", alias.getHostnames())
                                        + "\n")
                        .collect(Collectors.joining("", "\n# Entries added by HostAliases.\n", ""));
    }
}
