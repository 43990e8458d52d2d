package io.trireme.node.kubelet.server;

import io.trireme.node.kubelet.stats.ContainerStats;
import io.trireme.node.kubelet.stats.CpuStats;
import io.trireme.node.kubelet.stats.FsStats;
import io.trireme.node.kubelet.stats.MemoryStats;
import io.trireme.node.kubelet.stats.NetworkStats;
import io.trireme.node.kubelet.stats.NodeStats;
import io.trireme.node.kubelet.stats.PodStats;
import io.trireme.node.kubelet.stats.Summary;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** A summary in the JSON of {@code stats/v1alpha1}. */
final class SummaryJson {
    private SummaryJson() {}

    static ObjectNode of(Summary summary) {
        var json = JsonNodeFactory.instance.objectNode();
        node(json.putObject("node"), summary.node());
        var pods = json.putArray("pods");
        summary.pods().forEach(pod -> pod(pods.addObject(), pod));
        return json;
    }

    private static void node(ObjectNode json, NodeStats node) {
        json.put("nodeName", node.nodeName());
        for (var container : node.systemContainers()) {
            container(json.withArrayProperty("systemContainers").addObject(), container);
        }
        json.put("startTime", time(node.startTime()));
        cpu(json, node.cpu());
        memory(json, node.memory());
        node.network().ifPresent(network -> network(json, network));
        node.fs().ifPresent(fs -> fs(json.putObject("fs"), fs));
        node.imageFs()
                .ifPresent(fs -> {
                    var runtime = json.putObject("runtime");
                    fs(runtime.putObject("imageFs"), fs);
                    fs(runtime.putObject("containerFs"), fs);
                });
        node.rlimit()
                .ifPresent(rlimit ->
                        json.putObject("rlimit")
                                .put("time", time(rlimit.time()))
                                .put("maxpid", rlimit.maxPid())
                                .put("curproc", rlimit.runningProcesses()));
    }

    private static void pod(ObjectNode json, PodStats pod) {
        json.putObject("podRef")
                .put("name", pod.name())
                .put("namespace", pod.namespace())
                .put("uid", pod.uid());
        json.put("startTime", time(pod.startTime()));
        var containers = json.putArray("containers");
        pod.containers().forEach(container -> container(containers.addObject(), container));
        pod.cpu().ifPresent(cpu -> cpu(json, cpu));
        pod.memory().ifPresent(memory -> memory(json, memory));
        pod.network().ifPresent(network -> network(json, network));
        for (var volume : pod.volumes()) {
            var entry = json.withArrayProperty("volume").addObject();
            fs(entry, volume.fs());
            entry.put("name", volume.name());
            volume.claimName()
                    .ifPresent(claim ->
                            entry.putObject("pvcRef")
                                    .put("name", claim)
                                    .put("namespace", pod.namespace()));
        }
        pod.ephemeralStorage().ifPresent(fs -> fs(json.putObject("ephemeral-storage"), fs));
        pod.processCount()
                .ifPresent(count -> json.putObject("process_stats").put("process_count", count));
    }

    private static void container(ObjectNode json, ContainerStats container) {
        json.put("name", container.name()).put("startTime", time(container.startTime()));
        container.cpu().ifPresent(cpu -> cpu(json, cpu));
        container.memory().ifPresent(memory -> memory(json, memory));
        container.rootfs().ifPresent(fs -> fs(json.putObject("rootfs"), fs));
        container.logs().ifPresent(fs -> fs(json.putObject("logs"), fs));
    }

    private static void cpu(ObjectNode parent, CpuStats cpu) {
        var json = parent.putObject("cpu").put("time", time(cpu.time()));
        cpu.usageNanoCores().ifPresent(rate -> json.put("usageNanoCores", rate));
        json.put("usageCoreNanoSeconds", cpu.usageCoreNanoSeconds());
    }

    private static void memory(ObjectNode parent, MemoryStats memory) {
        var json = parent.putObject("memory").put("time", time(memory.time()));
        memory.availableBytes().ifPresent(bytes -> json.put("availableBytes", bytes));
        json.put("usageBytes", memory.usageBytes())
                .put("workingSetBytes", memory.workingSetBytes())
                .put("rssBytes", memory.rssBytes())
                .put("pageFaults", memory.pageFaults())
                .put("majorPageFaults", memory.majorPageFaults());
    }

    /** The counters of {@code eth0} also stand at the top, as in Kubernetes. */
    private static void network(ObjectNode parent, NetworkStats network) {
        var json = parent.putObject("network").put("time", time(network.time())).put("name", "");
        for (var one : network.interfaces()) {
            if (one.name().equals("eth0")) {
                networkInterface(json, one);
            }
            networkInterface(json.withArrayProperty("interfaces").addObject(), one);
        }
    }

    private static void networkInterface(ObjectNode json, NetworkStats.Interface one) {
        json.put("name", one.name())
                .put("rxBytes", one.received().bytes())
                .put("rxErrors", one.received().errors())
                .put("txBytes", one.transmitted().bytes())
                .put("txErrors", one.transmitted().errors());
    }

    private static void fs(ObjectNode json, FsStats fs) {
        json.put("time", time(fs.time()))
                .put("availableBytes", fs.availableBytes())
                .put("capacityBytes", fs.capacityBytes())
                .put("usedBytes", fs.usedBytes())
                .put("inodesFree", fs.inodesFree())
                .put("inodes", fs.inodes())
                .put("inodesUsed", fs.inodesUsed());
    }

    private static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
