package io.trireme.node.kubelet.config;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.pod.HostPort;
import io.trireme.node.kubelet.pod.PodNames;
import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.kubelet.pod.RuntimeLabels;
import io.trireme.node.kubelet.pod.Sysctls;

import java.nio.file.Path;

/** The runtime's configuration of a pod's sandbox. */
public final class SandboxConfigs {
    private static final int HOSTNAME_LENGTH_MAX = 64;

    /** The parts of the configuration that come from the node. */
    public record Placement(Path logDirectory, String cgroupParent, Cri.DNSConfig dns) {}

    private SandboxConfigs() {}

    /**
     * @throws ContainerConfigException if the host name is too long for the kernel
     */
    public static Cri.PodSandboxConfig of(
            Pod pod, int attempt, KubeletConfig kubelet, Placement placement) {
        var metadata = pod.getMetadata();
        var config =
                Cri.PodSandboxConfig.newBuilder()
                        .setMetadata(
                                Cri.PodSandboxMetadata.newBuilder()
                                        .setName(metadata.getName())
                                        .setNamespace(metadata.getNamespace())
                                        .setUid(metadata.getUid())
                                        .setAttempt(attempt))
                        .putAllLabels(metadata.getLabels())
                        .putAllLabels(RuntimeLabels.of(pod))
                        .putAllAnnotations(metadata.getAnnotations())
                        .setLogDirectory(placement.logDirectory().toString())
                        .setDnsConfig(placement.dns());
        if (!Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
            config.setHostname(kernelHostname(pod, kubelet.clusterDomain()));
            HostPort.of(pod).forEach(port -> config.addPortMappings(mapping(port)));
        }
        var overhead = Amounts.of(pod.getSpec().getOverhead());
        var linux =
                Cri.LinuxPodSandboxConfig.newBuilder()
                        .setCgroupParent(placement.cgroupParent())
                        .setOverhead(resources(overhead, overhead))
                        .setResources(
                                resources(
                                        PodResources.requests(pod).minus(overhead),
                                        PodResources.limits(pod).minus(overhead)))
                        .setSecurityContext(SecurityContexts.ofSandbox(pod));
        for (var sysctl : SecurityContexts.podContext(pod).getSysctls()) {
            linux.putSysctls(Sysctls.dotted(sysctl.getName()), sysctl.getValue());
        }
        return config.setLinux(linux).build();
    }

    private static Cri.LinuxContainerResources resources(Amounts requests, Amounts limits) {
        var values =
                ResourceLimits.of(
                        requests.amount(Amounts.CPU),
                        limits.amount(Amounts.CPU),
                        limits.amount(Amounts.MEMORY));
        return Cri.LinuxContainerResources.newBuilder()
                .setCpuShares(values.cpuShares())
                .setCpuPeriod(ResourceLimits.CPU_PERIOD_MICROS)
                .setCpuQuota(values.cpuQuotaMicros())
                .setMemoryLimitInBytes(values.memoryBytes())
                .build();
    }

    private static String kernelHostname(Pod pod, String clusterDomain) {
        String name =
                PodNames.findFqdn(pod, clusterDomain)
                        .filter(_ -> Boolean.TRUE.equals(pod.getSpec().getSetHostnameAsFQDN()))
                        .orElse(PodNames.hostname(pod));
        if (name.length() > HOSTNAME_LENGTH_MAX) {
            throw new ContainerConfigException(
                    "failed to construct FQDN from pod hostname and cluster domain, FQDN %s is too long (%d characters is the max, %d characters requested)"
                            .formatted(name, HOSTNAME_LENGTH_MAX, name.length()));
        }
        return name;
    }

    private static Cri.PortMapping mapping(HostPort port) {
        return Cri.PortMapping.newBuilder()
                .setProtocol(
                        switch (port.protocol()) {
                            case "UDP" -> Cri.Protocol.UDP;
                            case "SCTP" -> Cri.Protocol.SCTP;
                            default -> Cri.Protocol.TCP;
                        })
                .setContainerPort(port.containerPort())
                .setHostPort(port.port())
                .setHostIp(port.address())
                .build();
    }
}
