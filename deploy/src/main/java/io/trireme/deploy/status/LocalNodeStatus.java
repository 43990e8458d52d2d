package io.trireme.deploy.status;

import io.trireme.deploy.cluster.AddressPlan;
import io.trireme.deploy.cluster.ClusterProcesses;
import io.trireme.deploy.cluster.LocalCluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The processes of one real node of a local cluster. A pid is empty while its process is down. */
public record LocalNodeStatus(
        String name,
        String address,
        Optional<Long> init,
        Optional<Long> containerd,
        Optional<Long> agent) {
    /** Empty for a cluster with hollow nodes. */
    public static List<LocalNodeStatus> of(LocalCluster cluster) throws IOException {
        var nodes = new ArrayList<LocalNodeStatus>();
        if (cluster.layout().hasRealNodes()) {
            for (String node : cluster.layout().nodes()) {
                nodes.add(
                        new LocalNodeStatus(
                                node,
                                new AddressPlan(cluster.layout()).node(node),
                                findPid(cluster, node),
                                findPid(cluster, ClusterProcesses.containerdOf(node)),
                                findPid(cluster, ClusterProcesses.agentOf(node))));
            }
        }
        return nodes;
    }

    private static Optional<Long> findPid(LocalCluster cluster, String process) throws IOException {
        return cluster.processes().find(process).map(ProcessHandle::pid);
    }

    public boolean running() {
        return init.isPresent() && containerd.isPresent() && agent.isPresent();
    }
}
