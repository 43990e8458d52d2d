package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.PodSpec;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The kernel settings that a pod may change: Kubernetes' safe set, which affects no other pod. */
public final class Sysctls {
    private static final Set<String> SAFE =
            Set.of(
                    "kernel.shm_rmid_forced",
                    "net.ipv4.ip_local_port_range",
                    "net.ipv4.ip_local_reserved_ports",
                    "net.ipv4.ip_unprivileged_port_start",
                    "net.ipv4.ping_group_range",
                    "net.ipv4.tcp_fin_timeout",
                    "net.ipv4.tcp_keepalive_intvl",
                    "net.ipv4.tcp_keepalive_probes",
                    "net.ipv4.tcp_keepalive_time",
                    "net.ipv4.tcp_rmem",
                    "net.ipv4.tcp_syncookies",
                    "net.ipv4.tcp_wmem");

    private Sysctls() {}

    /** A name may be written with slashes, too. */
    public static String dotted(String name) {
        return name.replace('/', '.');
    }

    static Optional<Problem> findForbidden(PodSpec spec) {
        return Stream.ofNullable(spec.getSecurityContext())
                .flatMap(context -> context.getSysctls().stream())
                .flatMap(sysctl -> findReason(spec, dotted(sysctl.getName())).stream())
                .map(reason -> new Problem("SysctlForbidden", "forbidden sysctl: " + reason))
                .findFirst();
    }

    private static Optional<String> findReason(PodSpec spec, String name) {
        if (!SAFE.contains(name)) {
            return Optional.of("\"" + name + "\" not allowlisted");
        }
        boolean network = name.startsWith("net.");
        return Boolean.TRUE.equals(network ? spec.getHostNetwork() : spec.getHostIPC())
                ? Optional.of(
                        "\"%s\" not allowed with host %s enabled"
                                .formatted(name, network ? "net" : "ipc"))
                : Optional.empty();
    }
}
