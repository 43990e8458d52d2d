package io.trireme.machine.cluster;

import io.trireme.config.CommandHint;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.ServerDiscovery.Server;
import io.trireme.config.report.Problem;
import io.trireme.machine.cluster.ClusterLayout.Member;
import io.trireme.operations.status.LocalNodeStatus;
import io.trireme.operations.status.StatusReader;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/** The status of a local cluster, whose processes can be seen. */
public final class LocalStatus {
    private LocalStatus() {}

    public static StatusReader reader(LocalCluster cluster) {
        SSLContext admin = Endpoint.adminTls(cluster.pkiFolder());
        return StatusReader.of(() -> servers(cluster, admin), StatusReader.TIMEOUT);
    }

    public static List<Server> servers(LocalCluster cluster, SSLContext admin) throws IOException {
        var servers = new ArrayList<Server>();
        for (Member member : cluster.layout().servers()) {
            Optional<Long> pid = findPid(cluster, member.name());
            String down = pid.isEmpty() ? "no process" : "";
            var endpoint = Endpoint.of(List.of(member.api().url()), admin);
            servers.add(new Server(member.name(), member.api(), endpoint, pid, down));
        }
        return servers;
    }

    /** Empty for a cluster with hollow nodes. */
    public static List<LocalNodeStatus> nodes(LocalCluster cluster) throws IOException {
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

    /** The stopped processes other than servers, such as the balancer. */
    public static List<Problem> problems(LocalCluster cluster) throws IOException {
        var names = new ArrayList<>(cluster.processes().names());
        cluster.layout().servers().forEach(server -> names.remove(server.name()));
        var problems = new ArrayList<Problem>();
        for (String name : names) {
            if (findPid(cluster, name).isEmpty()) {
                problems.add(Problem.error("process-down", name + ": no process", "trireme up"));
            }
        }
        return problems;
    }

    /** Makes a problem's command name this cluster. */
    public static Problem adapt(Problem problem, LocalCluster cluster) {
        String sudo = cluster.layout().hasRealNodes() ? "sudo " : "";
        return problem.inLocalCluster()
                .withHint(arguments -> sudo + CommandHint.of(arguments, cluster.folder()));
    }

    private static Optional<Long> findPid(LocalCluster cluster, String process) throws IOException {
        return cluster.processes().find(process).map(ProcessHandle::pid);
    }
}
