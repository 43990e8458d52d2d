package io.trireme.benchmarks.node;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.machine.cluster.AddressPlan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A local node whose agent is replaced by Kubernetes' own programs. They end with the cluster. */
final class StockNode {
    /**
     * The kubelet insists on six settings of the whole machine, which a local node cannot write. It
     * is shown files with the values that it wants.
     */
    private static final String START =
            """
            for cgroup in /sys/fs/cgroup/system /sys/fs/cgroup/*/system; do
              [ ! -d "$cgroup" ] || echo $$ >"$cgroup/cgroup.procs"
            done
            for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \\
                kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
              file=$(mktemp) && echo "${setting#*=}" >"$file" && mount --bind "$file" "/proc/sys/${setting%=*}"
            done
            [ ! -e /dev/kmsg ] || mount --bind /dev/null /dev/kmsg
            cd /run/stock
            "$0" --config kubelet.yaml --kubeconfig kubeconfig >/var/log/kubelet.log 2>&1 &
            "$1" --config kube-proxy.yaml >/var/log/kube-proxy.log 2>&1 &
            "$2" -conf Corefile >/var/log/coredns.log 2>&1 &
            wait
            """;

    private static final Map<String, String> FILES =
            Map.of(
                    "kubelet.yaml",
                    """
                    apiVersion: kubelet.config.k8s.io/v1beta1
                    kind: KubeletConfiguration
                    clusterDNS: [%s]
                    clusterDomain: cluster.local
                    cgroupDriver: cgroupfs
                    failCgroupV1: false
                    failSwapOn: false
                    protectKernelDefaults: true
                    oomScoreAdj: 0
                    maxOpenFiles: 20000
                    volumePluginDir: /var/lib/kubelet/volume-plugins
                    imageGCHighThresholdPercent: 100
                    evictionHard: {memory.available: "0%%"}
                    """
                            .formatted(AddressPlan.DNS_SERVICE),
                    "kube-proxy.yaml",
                    """
                    apiVersion: kubeproxy.config.k8s.io/v1alpha1
                    kind: KubeProxyConfiguration
                    clientConnection: {kubeconfig: kubeconfig}
                    mode: nftables
                    oomScoreAdj: 0
                    conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
                    """,
                    "Corefile",
                    """
                    .:53 {
                        bind 127.0.0.1
                        kubernetes cluster.local in-addr.arpa {
                            kubeconfig kubeconfig
                        }
                        cache 30
                    }
                    """);

    private StockNode() {}

    /**
     * @param programs the paths of kubelet, kube-proxy and CoreDNS, outside /tmp and /var/lib
     * @return the parent of the three processes
     */
    static ProcessHandle start(RunningCluster cluster, String node, List<String> programs)
            throws IOException, InterruptedException {
        cluster.stop(node + "-agent");
        long init = cluster.process(node).pid();
        Path directory = Files.createDirectory(Path.of("/proc/" + init + "/root/run/stock"));
        for (var file : FILES.entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue());
        }
        String server = "https://" + AddressPlan.API_SERVICE;
        Files.writeString(
                directory.resolve("kubeconfig"),
                Files.readString(cluster.kubeconfig())
                        .replaceAll("https://127\\.0\\.0\\.1:\\d+", server));
        var command =
                new ArrayList<>(
                        List.of("nsenter", "--all", "--target=" + init, "sh", "-ec", START));
        command.addAll(programs);
        return new ProcessBuilder(command).inheritIO().start().toHandle();
    }
}
