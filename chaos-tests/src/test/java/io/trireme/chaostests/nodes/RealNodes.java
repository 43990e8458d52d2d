package io.trireme.chaostests.nodes;

import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A cluster of three servers and three real nodes, with ways to look into the nodes. */
final class RealNodes implements AutoCloseable {
    static final List<String> NAMES = List.of("node-1", "node-2", "node-3");

    /**
     * Prints the mounts that a node has made since its boot. Its mount table begins with a copy of
     * the host's, which has other programs' mounts and network namespaces.
     */
    static final String OWN_MOUNTS = "tac /proc/mounts | sed '\\| /run/trireme/proc |,$d'";

    private final RunningCluster cluster;
    private final KubernetesClient client;

    private RealNodes(RunningCluster cluster) {
        this.cluster = cluster;
        var config = Config.fromKubeconfig(cluster.kubeconfig().toFile());
        config.setRequestTimeout(Math.toIntExact(TestNamespace.LIMIT.toMillis()));
        this.client = new KubernetesClientBuilder().withConfig(config).build();
    }

    /**
     * Starts a cluster, unless {@code -Dnodes.cluster} names one: {@link RunningCluster#existing}.
     */
    static RealNodes up() throws IOException, InterruptedException {
        String existing = System.getProperty("nodes.cluster");
        if (existing != null) {
            return new RealNodes(RunningCluster.existing(Path.of(existing)));
        }
        return up(3, NAMES.size());
    }

    /** Starts a cluster that no other test shares, with more options of {@code trireme up}. */
    static RealNodes up(int servers, int nodes, String... options)
            throws IOException, InterruptedException {
        return up(TriremeScript.require(), servers, nodes, options);
    }

    /** Starts a cluster of the given build. */
    static RealNodes up(TriremeScript build, int servers, int nodes, String... options)
            throws IOException, InterruptedException {
        Path root = Files.createTempDirectory("trireme-nodes-");
        return new RealNodes(RunningCluster.up(build, root, servers, nodes, "containerd", options));
    }

    /** Starts a cluster whose files exist, such as a restored one. */
    static RealNodes start(Path root, int servers, int nodes)
            throws IOException, InterruptedException {
        return new RealNodes(RunningCluster.up(root, servers, nodes, "containerd"));
    }

    /**
     * For faults: {@code kill("node-1-agent")}, {@code pause("node-1-containerd")}, {@code
     * restart()}.
     */
    RunningCluster cluster() {
        return cluster;
    }

    /** The administrator's client. */
    KubernetesClient client() {
        return client;
    }

    /** Runs the host's programs in all namespaces of a node. */
    Programs on(String node) throws IOException {
        return new Programs(List.of("nsenter", "--all", "--target=" + cluster.process(node).pid()));
    }

    /** Runs programs in the servers' network namespace, which is the nodes' default gateway. */
    Programs onGateway() throws IOException {
        return Programs.inNetworkOf(cluster.process("network").pid());
    }

    /** The host's path to a file of a node. It works without agent, containerd or servers. */
    Path file(String node, String absolutePath) throws IOException {
        return Path.of("/proc/" + cluster.process(node).pid() + "/root" + absolutePath);
    }

    String address(String node) {
        return client.nodes().withName(node).require().getStatus().getAddresses().stream()
                .filter(address -> address.getType().equals("InternalIP"))
                .map(NodeAddress::getAddress)
                .findFirst()
                .orElseThrow();
    }

    /** The IDs of the containers and sandboxes, running or not, that a node has for a namespace. */
    List<String> containers(String node, String namespace)
            throws IOException, InterruptedException {
        String filter = "labels.\"io.kubernetes.pod.namespace\"==" + namespace;
        return on(node).output("ctr", "--namespace=k8s.io", "containers", "list", "--quiet", filter)
                .lines()
                .sorted()
                .toList();
    }

    @Override
    public void close() throws IOException {
        client.close();
        cluster.close();
    }
}
