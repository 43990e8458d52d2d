package io.trireme.api.podsecurity;

import static io.trireme.api.podsecurity.SecurityLevel.BASELINE;
import static io.trireme.api.podsecurity.SecurityLevel.RESTRICTED;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One check of the standards.
 *
 * @param level the lowest one that has it
 * @param since the minor version from which on it is so; it takes the place of an earlier check of
 *     the same id
 * @param replaces id of the check of a lower level that says less; empty if none does
 */
record Check(
        String id,
        SecurityLevel level,
        int since,
        String replaces,
        Function<SecuredPod, Optional<Violation>> rule) {
    /** By level, then by id: the order in which violations are told. */
    private static final List<Check> ALL =
            List.of(
                    baseline("appArmorProfile", 0, ProfileRules::appArmor),
                    baseline("capabilities_baseline", 0, PrivilegeRules::addedCapabilities),
                    baseline("hostNamespaces", 0, HostRules::namespaces),
                    baseline("hostPathVolumes", 0, HostRules::paths),
                    baseline("hostPorts", 0, HostRules::ports),
                    baseline("hostProbesAndHostLifecycle", 34, HostRules::probedHosts),
                    baseline("privileged", 0, PrivilegeRules::privileged),
                    baseline("procMount", 0, HostRules::processMounts),
                    baseline("procMount", 35, unlessOwnUsers(HostRules::processMounts)),
                    baseline("seLinuxOptions", 0, pod -> ProfileRules.seLinux(pod, 0)),
                    baseline("seLinuxOptions", 31, pod -> ProfileRules.seLinux(pod, 31)),
                    baseline("seccompProfile_baseline", 0, ProfileRules::seccompAnnotations),
                    baseline("seccompProfile_baseline", 19, ProfileRules::seccomp),
                    baseline("sysctls", 0, pod -> HostRules.sysctls(pod, 0)),
                    baseline("sysctls", 27, pod -> HostRules.sysctls(pod, 27)),
                    baseline("sysctls", 29, pod -> HostRules.sysctls(pod, 29)),
                    baseline("sysctls", 32, pod -> HostRules.sysctls(pod, 32)),
                    baseline("windowsHostProcess", 0, HostRules::windowsProcesses),
                    restricted("allowPrivilegeEscalation", 8, PrivilegeRules::escalation),
                    restricted(
                            "allowPrivilegeEscalation",
                            25,
                            unlessWindows(PrivilegeRules::escalation)),
                    restricted("capabilities_restricted", 22, PrivilegeRules::capabilities)
                            .insteadOf("capabilities_baseline"),
                    restricted(
                                    "capabilities_restricted",
                                    25,
                                    unlessWindows(PrivilegeRules::capabilities))
                            .insteadOf("capabilities_baseline"),
                    restricted("procMount_restricted", 35, HostRules::processMounts)
                            .insteadOf("procMount"),
                    restricted("restrictedVolumes", 0, HostRules::volumeTypes)
                            .insteadOf("hostPathVolumes"),
                    restricted("runAsNonRoot", 0, PrivilegeRules::nonRoot),
                    restricted("runAsNonRoot", 35, unlessOwnUsers(PrivilegeRules::nonRoot)),
                    restricted("runAsUser", 23, PrivilegeRules::userZero),
                    restricted("runAsUser", 35, unlessOwnUsers(PrivilegeRules::userZero)),
                    restricted("seccompProfile_restricted", 19, ProfileRules::requiredSeccomp)
                            .insteadOf("seccompProfile_baseline"),
                    restricted(
                                    "seccompProfile_restricted",
                                    25,
                                    unlessWindows(ProfileRules::requiredSeccomp))
                            .insteadOf("seccompProfile_baseline"));

    private static Check baseline(
            String id, int since, Function<SecuredPod, Optional<Violation>> rule) {
        return new Check(id, BASELINE, since, "", rule);
    }

    private static Check restricted(
            String id, int since, Function<SecuredPod, Optional<Violation>> rule) {
        return new Check(id, RESTRICTED, since, "", rule);
    }

    private Check insteadOf(String weaker) {
        return new Check(id, level, since, weaker, rule);
    }

    /** Root in a user namespace of the pod's own is nobody on the node (KEP-127). */
    private static Function<SecuredPod, Optional<Violation>> unlessOwnUsers(
            Function<SecuredPod, Optional<Violation>> rule) {
        return pod -> pod.hasOwnUsers() ? Optional.empty() : rule.apply(pod);
    }

    /** Windows knows nothing of what the rule is about (KEP-2802). */
    private static Function<SecuredPod, Optional<Violation>> unlessWindows(
            Function<SecuredPod, Optional<Violation>> rule) {
        return pod -> pod.isForWindows() ? Optional.empty() : rule.apply(pod);
    }

    /** The checks that make a standard. */
    static List<Check> of(PodStandard standard) {
        var checks = new LinkedHashMap<String, Check>();
        for (var check : ALL) {
            if (check.level.compareTo(standard.level()) <= 0 && check.since <= standard.minor()) {
                checks.put(check.id, check);
            }
        }
        checks.values().stream().map(Check::replaces).toList().forEach(checks::remove);
        return List.copyOf(checks.values());
    }
}
