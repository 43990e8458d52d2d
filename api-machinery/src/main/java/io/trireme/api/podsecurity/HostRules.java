package io.trireme.api.podsecurity;

import static io.trireme.api.podsecurity.Offenders.quoted;

import io.trireme.api.kinds.Fields;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** What a pod may have of its node. */
final class HostRules {
    private static final Set<String> SYSCTLS =
            Set.of(
                    "kernel.shm_rmid_forced",
                    "net.ipv4.ip_local_port_range",
                    "net.ipv4.tcp_syncookies",
                    "net.ipv4.ping_group_range",
                    "net.ipv4.ip_unprivileged_port_start");
    private static final Set<String> SYSCTLS_SINCE_27 = Set.of("net.ipv4.ip_local_reserved_ports");
    private static final Set<String> SYSCTLS_SINCE_29 =
            Set.of(
                    "net.ipv4.tcp_keepalive_time",
                    "net.ipv4.tcp_fin_timeout",
                    "net.ipv4.tcp_keepalive_intvl",
                    "net.ipv4.tcp_keepalive_probes");

    private static final Set<String> SYSCTLS_SINCE_32 =
            Set.of("net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem");
    private static final Set<String> VOLUMES =
            Set.of(
                    "configMap",
                    "csi",
                    "downwardAPI",
                    "emptyDir",
                    "ephemeral",
                    "persistentVolumeClaim",
                    "projected",
                    "secret");

    private HostRules() {}

    static Optional<Violation> namespaces(SecuredPod pod) {
        var shared =
                List.of("hostNetwork", "hostPID", "hostIPC").stream()
                        .filter(field -> Fields.flag(pod.spec(), field))
                        .map(field -> field + "=true")
                        .toList();
        return violation(shared, "host namespaces", String.join(", ", shared));
    }

    static Optional<Violation> paths(SecuredPod pod) {
        var volumes = volumes(pod, volume -> Fields.has(volume, "hostPath"));
        return violation(volumes, "hostPath volumes", quoted("volume", volumes));
    }

    private static List<String> volumes(SecuredPod pod, Predicate<ObjectNode> wrong) {
        return Fields.objects(pod.spec(), "volumes").stream()
                .filter(wrong)
                .map(volume -> Fields.text(volume, "name"))
                .toList();
    }

    /** Only what the cluster itself provides, and what an administrator made a claim for. */
    static Optional<Violation> volumeTypes(SecuredPod pod) {
        var types = new TreeSet<String>();
        var volumes =
                volumes(
                        pod,
                        volume -> {
                            var type = forbiddenType(volume);
                            type.ifPresent(types::add);
                            return type.isPresent();
                        });
        String detail =
                quoted("volume", volumes)
                        + (volumes.size() == 1 ? " uses " : " use ")
                        + quoted("restricted volume type", types);
        return violation(volumes, "restricted volume types", detail);
    }

    private static Optional<String> forbiddenType(ObjectNode volume) {
        var sources = new ArrayList<>(volume.propertyNames());
        sources.remove("name");
        if (sources.stream().anyMatch(VOLUMES::contains)) {
            return Optional.empty();
        }
        // Kubernetes has no name here for volumes of images.
        return sources.stream()
                .filter(source -> !source.equals("image"))
                .findFirst()
                .or(() -> Optional.of("unknown"));
    }

    static Optional<Violation> ports(SecuredPod pod) {
        var offenders =
                Offenders.containersWith(
                        pod,
                        container ->
                                Fields.objects(container, "ports").stream()
                                        .map(port -> Fields.number(port, "hostPort"))
                                        .filter(port -> port != 0)
                                        .map(String::valueOf)
                                        .toList());
        return offenders.violation(
                "hostPort",
                offenders.use("hostPort") + " " + String.join(", ", offenders.values()));
    }

    /** The kubelet would call them from the node's own network. */
    static Optional<Violation> probedHosts(SecuredPod pod) {
        var offenders = Offenders.containersWith(pod, HostRules::probedHosts);
        return offenders.violation(
                "probe or lifecycle host",
                offenders.use("probe or lifecycle host") + " " + quoted(offenders.values()));
    }

    private static List<String> probedHosts(JsonNode container) {
        var hosts = new ArrayList<String>();
        for (var action :
                List.of(
                        container.path("livenessProbe"),
                        container.path("readinessProbe"),
                        container.path("startupProbe"),
                        Fields.at(container, "lifecycle", "postStart"),
                        Fields.at(container, "lifecycle", "preStop"))) {
            hosts.add(Fields.text(action, "httpGet", "host"));
            hosts.add(Fields.text(action, "tcpSocket", "host"));
        }
        hosts.removeIf(String::isEmpty);
        return hosts;
    }

    static Optional<Violation> processMounts(SecuredPod pod) {
        var offenders =
                Offenders.containersWith(
                        pod,
                        container -> {
                            String type = Fields.text(container, "securityContext", "procMount");
                            return type.isEmpty() || type.equals("Default")
                                    ? List.of()
                                    : List.of(type);
                        });
        return offenders.violation(
                "procMount",
                offenders.names()
                        + " must not set securityContext.procMount to "
                        + quoted(offenders.values()));
    }

    /**
     * @param minor the version whose list of harmless ones holds
     */
    static Optional<Violation> sysctls(SecuredPod pod, int minor) {
        var forbidden =
                Fields.objects(pod.context(), "sysctls").stream()
                        .map(sysctl -> Fields.text(sysctl, "name"))
                        .filter(name -> !SYSCTLS.contains(name))
                        .filter(name -> minor < 27 || !SYSCTLS_SINCE_27.contains(name))
                        .filter(name -> minor < 29 || !SYSCTLS_SINCE_29.contains(name))
                        .filter(name -> minor < 32 || !SYSCTLS_SINCE_32.contains(name))
                        .toList();
        return violation(forbidden, "forbidden sysctls", String.join(", ", forbidden));
    }

    static Optional<Violation> windowsProcesses(SecuredPod pod) {
        var offenders =
                Offenders.contextsThat(
                        pod, context -> Fields.flag(context, "windowsOptions", "hostProcess"));
        return offenders.violation(
                "hostProcess",
                offenders.names()
                        + " must not set securityContext.windowsOptions.hostProcess=true");
    }

    private static Optional<Violation> violation(
            List<String> forbidden, String reason, String detail) {
        return forbidden.isEmpty() ? Optional.empty() : Optional.of(new Violation(reason, detail));
    }
}
