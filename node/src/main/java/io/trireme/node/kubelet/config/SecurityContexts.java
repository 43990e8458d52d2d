package io.trireme.node.kubelet.config;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SELinuxOptions;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.PodNames;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The runtime's form of security contexts. A container's setting overrides its pod's. */
final class SecurityContexts {
    private static final List<String> MASKED_PATHS =
            List.of(
                    "/proc/acpi",
                    "/proc/asound",
                    "/proc/interrupts",
                    "/proc/kcore",
                    "/proc/keys",
                    "/proc/latency_stats",
                    "/proc/sched_debug",
                    "/proc/scsi",
                    "/proc/timer_list",
                    "/proc/timer_stats",
                    "/sys/devices/virtual/powercap",
                    "/sys/firmware");
    private static final List<String> READ_ONLY_PATHS =
            List.of("/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger");

    private SecurityContexts() {}

    static PodSecurityContext podContext(Pod pod) {
        return requireNonNullElse(pod.getSpec().getSecurityContext(), new PodSecurityContext());
    }

    static Cri.LinuxSandboxSecurityContext ofSandbox(Pod pod) {
        var shared = podContext(pod);
        boolean privileged =
                PodContainer.of(pod).stream()
                        .anyMatch(container ->
                                Boolean.TRUE.equals(own(container.spec()).getPrivileged()));
        var context =
                Cri.LinuxSandboxSecurityContext.newBuilder()
                        .setNamespaceOptions(namespaces(pod))
                        .setPrivileged(privileged)
                        .addAllSupplementalGroups(groups(shared))
                        .setSupplementalGroupsPolicy(groupsPolicy(shared))
                        .setSeccomp(profile("RuntimeDefault", ""));
        if (shared.getRunAsUser() != null) {
            context.setRunAsUser(number(shared.getRunAsUser()));
            // The runtime rejects a group without a user.
            Optional.ofNullable(shared.getRunAsGroup())
                    .ifPresent(gid -> context.setRunAsGroup(number(gid)));
        }
        Optional.ofNullable(shared.getSeLinuxOptions())
                .ifPresent(it -> context.setSelinuxOptions(seLinux(it)));
        return context.build();
    }

    static Cri.LinuxContainerSecurityContext ofContainer(
            Pod pod,
            Container container,
            ContainerConfigs.Resolved resolved,
            Path seccompDirectory,
            List<String> nodeMaskedPaths) {
        var shared = podContext(pod);
        var own = own(container);
        var namespaces = namespaces(pod);
        resolved.targetId()
                .ifPresent(id -> namespaces.setPid(Cri.NamespaceMode.TARGET).setTargetId(id));
        var context =
                Cri.LinuxContainerSecurityContext.newBuilder()
                        .setNamespaceOptions(namespaces)
                        .setPrivileged(Boolean.TRUE.equals(own.getPrivileged()))
                        .setReadonlyRootfs(Boolean.TRUE.equals(own.getReadOnlyRootFilesystem()))
                        .setNoNewPrivs(Boolean.FALSE.equals(own.getAllowPrivilegeEscalation()))
                        .addAllSupplementalGroups(groups(shared))
                        .setSupplementalGroupsPolicy(groupsPolicy(shared))
                        .setSeccomp(
                                either(own.getSeccompProfile(), shared.getSeccompProfile())
                                        .map(it -> seccomp(it, seccompDirectory))
                                        .orElse(profile("Unconfined", "")));
        // Only a user namespace makes an unmasked /proc safe.
        if (!"Unmasked".equals(own.getProcMount())
                || !Boolean.FALSE.equals(pod.getSpec().getHostUsers())) {
            context.addAllMaskedPaths(MASKED_PATHS)
                    .addAllMaskedPaths(nodeMaskedPaths)
                    .addAllReadonlyPaths(READ_ONLY_PATHS);
        }
        setUser(context, pod, container, resolved.image());
        if (own.getCapabilities() != null) {
            context.setCapabilities(
                    Cri.Capability.newBuilder()
                            .addAllAddCapabilities(own.getCapabilities().getAdd())
                            .addAllDropCapabilities(own.getCapabilities().getDrop()));
        }
        either(own.getSeLinuxOptions(), shared.getSeLinuxOptions())
                .ifPresent(options -> context.setSelinuxOptions(seLinux(options)));
        either(own.getAppArmorProfile(), shared.getAppArmorProfile())
                .map(it -> profile(it.getType(), requireNonNullElse(it.getLocalhostProfile(), "")))
                .ifPresent(context::setApparmor);
        return context.build();
    }

    private static void setUser(
            Cri.LinuxContainerSecurityContext.Builder context,
            Pod pod,
            Container container,
            Cri.Image image) {
        var shared = podContext(pod);
        var own = own(container);
        Optional<Long> chosen = either(own.getRunAsUser(), shared.getRunAsUser());
        boolean named = chosen.isEmpty() && !image.getUsername().isEmpty();
        long uid = chosen.orElse(image.getUid().getValue());
        if (either(own.getRunAsNonRoot(), shared.getRunAsNonRoot()).orElse(false)
                && (named || uid <= 0 || uid > Integer.MAX_VALUE)) {
            String problem =
                    chosen.isPresent()
                            ? "container's runAsUser breaks non-root policy"
                            : named
                                    ? "container has runAsNonRoot and image has non-numeric user (%s), cannot verify user is non-root"
                                            .formatted(image.getUsername())
                                    : uid == 0
                                            ? "container has runAsNonRoot and image will run as root"
                                            // A runtime keeps 32 bits of it, which may all be 0.
                                            : "container has runAsNonRoot and image has an invalid user id (%d)"
                                                    .formatted(uid);
            throw new ContainerConfigException(
                    "%s (pod: \"%s\", container: %s)"
                            .formatted(problem, PodNames.describe(pod), container.getName()));
        }
        if (named) {
            context.setRunAsUsername(image.getUsername());
        } else {
            context.setRunAsUser(number(uid));
        }
        either(own.getRunAsGroup(), shared.getRunAsGroup())
                .ifPresent(gid -> context.setRunAsGroup(number(gid)));
    }

    private static Cri.NamespaceOption.Builder namespaces(Pod pod) {
        PodSpec spec = pod.getSpec();
        var pid =
                Boolean.TRUE.equals(spec.getShareProcessNamespace())
                        ? Cri.NamespaceMode.POD
                        : Cri.NamespaceMode.CONTAINER;
        return Cri.NamespaceOption.newBuilder()
                .setNetwork(nodeOr(spec.getHostNetwork(), Cri.NamespaceMode.POD))
                .setIpc(nodeOr(spec.getHostIPC(), Cri.NamespaceMode.POD))
                .setPid(nodeOr(spec.getHostPID(), pid));
    }

    private static Cri.NamespaceMode nodeOr(Boolean host, Cri.NamespaceMode otherwise) {
        return Boolean.TRUE.equals(host) ? Cri.NamespaceMode.NODE : otherwise;
    }

    private static List<Long> groups(PodSecurityContext shared) {
        return Stream.concat(
                        Stream.ofNullable(shared.getFsGroup()),
                        shared.getSupplementalGroups().stream())
                .toList();
    }

    private static Cri.SupplementalGroupsPolicy groupsPolicy(PodSecurityContext shared) {
        return "Strict".equals(shared.getSupplementalGroupsPolicy())
                ? Cri.SupplementalGroupsPolicy.Strict
                : Cri.SupplementalGroupsPolicy.Merge;
    }

    private static Cri.SecurityProfile seccomp(SeccompProfile profile, Path directory) {
        String file = profile.getLocalhostProfile();
        if (!profile.getType().equals("Localhost")) {
            return profile(profile.getType(), "");
        }
        if (file == null || file.isEmpty()) {
            // A runtime may take a missing profile for no confinement.
            throw new ContainerConfigException(
                    "localhostProfile must be set if seccompProfile type is Localhost");
        }
        return profile("Localhost", directory + "/" + file);
    }

    private static Cri.SecurityProfile profile(String type, String localhostReference) {
        return Cri.SecurityProfile.newBuilder()
                .setProfileType(
                        switch (type) {
                            case "Unconfined" -> Cri.SecurityProfile.ProfileType.Unconfined;
                            case "Localhost" -> Cri.SecurityProfile.ProfileType.Localhost;
                            default -> Cri.SecurityProfile.ProfileType.RuntimeDefault;
                        })
                .setLocalhostRef(localhostReference)
                .build();
    }

    private static Cri.SELinuxOption seLinux(SELinuxOptions options) {
        return Cri.SELinuxOption.newBuilder()
                .setUser(requireNonNullElse(options.getUser(), ""))
                .setRole(requireNonNullElse(options.getRole(), ""))
                .setType(requireNonNullElse(options.getType(), ""))
                .setLevel(requireNonNullElse(options.getLevel(), ""))
                .build();
    }

    private static SecurityContext own(Container container) {
        return requireNonNullElse(container.getSecurityContext(), new SecurityContext());
    }

    private static <T> Optional<T> either(T own, T shared) {
        return Optional.ofNullable(own).or(() -> Optional.ofNullable(shared));
    }

    private static Cri.Int64Value number(long value) {
        return Cri.Int64Value.newBuilder().setValue(value).build();
    }
}
