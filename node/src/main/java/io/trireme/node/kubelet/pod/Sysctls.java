package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The kernel settings that a pod may change: Kubernetes' safe set, which affects no other pod, and
 * those that the node allows.
 *
 * @param allowedUnsafe names, or prefixes that end in {@code *}
 */
public record Sysctls(List<String> allowedUnsafe) {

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

    /** Any other setting would change the whole machine. */
    private static final Pattern NAMESPACED =
            Pattern.compile(
                    "(kernel\\.(sem|shm[a-z_]*|msg[a-z_]*)|(net|fs\\.mqueue)\\.[a-z0-9_./-]*)\\*?");

    public Sysctls {
        allowedUnsafe = allowedUnsafe.stream().map(Sysctls::dotted).toList();
        for (String pattern : allowedUnsafe) {
            if (!NAMESPACED.matcher(pattern).matches()) {
                throw new IllegalArgumentException(
                        "--allowed-unsafe-sysctls has \""
                                + pattern
                                + "\", which is not known to be namespaced; these are: kernel.shm*, kernel.msg*, kernel.sem, fs.mqueue.*, net.*");
            }
        }
    }

    /** A name may be written with slashes, and a dot is then part of a device's name. */
    public static String dotted(String name) {
        if (!name.matches("[^.]*/.*")) {
            return name;
        }
        return Stream.of(name.split("/", -1))
                .map(part -> part.replace('.', '/'))
                .collect(Collectors.joining("."));
    }

    /** The reason to reject a pod. */
    public Optional<Problem> findRejection(Pod pod) {
        PodSpec spec = pod.getSpec();
        return Stream.ofNullable(spec.getSecurityContext())
                .flatMap(context -> context.getSysctls().stream())
                .flatMap(sysctl -> findReason(spec, dotted(sysctl.getName())).stream())
                .map(reason ->
                        new Problem(
                                "SysctlForbidden", "Pod was rejected: forbidden sysctl: " + reason))
                .findFirst();
    }

    private Optional<String> findReason(PodSpec spec, String name) {
        if (!SAFE.contains(name)
                && allowedUnsafe.stream().noneMatch(pattern -> matches(pattern, name))) {
            return Optional.of("\"" + name + "\" not allowlisted");
        }
        boolean network = name.startsWith("net.");
        return Boolean.TRUE.equals(network ? spec.getHostNetwork() : spec.getHostIPC())
                ? Optional.of(
                        "\"%s\" not allowed with host %s enabled"
                                .formatted(name, network ? "net" : "ipc"))
                : Optional.empty();
    }

    private static boolean matches(String pattern, String name) {
        return pattern.endsWith("*")
                ? name.startsWith(pattern.substring(0, pattern.length() - 1))
                : name.equals(pattern);
    }
}
