package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** The ways to lose one node. Closing it repairs them all, and waits until the node is back. */
final class NodeFaults implements AutoCloseable {
    private static final String TABLE = "inet test_partition";

    private final RealNodes nodes;
    private final String node;
    private boolean partitioned;
    private boolean paused;
    private boolean killed;

    NodeFaults(RealNodes nodes, String node) {
        this.nodes = nodes;
        this.node = node;
    }

    void cutPower() throws IOException, InterruptedException {
        killed = true;
        nodes.cluster().kill(node);
    }

    /** Also kills a server, as on an installed machine that runs both. */
    void cutPowerWith(String server) throws IOException, InterruptedException {
        cutPower();
        nodes.cluster().kill(server);
    }

    /** Drops all packets on the node's link, in its own network namespace. */
    void partition() throws IOException, InterruptedException {
        String link =
                nodes.on(node)
                        .output("sh", "-c", "ip -o route show default | grep -oP 'dev \\K\\S+'");
        partitioned = true;
        nodes.on(node)
                .output(
                        "nft",
                        """
                        table %1$s {
                          chain arriving { type filter hook prerouting priority -300; iifname "%2$s" drop; }
                          chain leaving { type filter hook postrouting priority 300; oifname "%2$s" drop; }
                        }\
                        """
                                .formatted(TABLE, link));
    }

    void pauseAgent() throws IOException, InterruptedException {
        paused = true;
        nodes.cluster().pause(node + "-agent");
    }

    void killAgent() throws IOException, InterruptedException {
        killed = true;
        nodes.cluster().kill(node + "-agent");
    }

    /** The pid of the fence's enforcer in the node's namespace; empty if it has exited in order. */
    String enforcer() throws IOException {
        return Files.readString(nodes.file(node, "/run/trireme-fence/" + node + "/heartbeat"))
                .split(" ", 2)[0];
    }

    void signalEnforcer(String signal) throws IOException, InterruptedException {
        nodes.on(node).output("kill", "-s", signal, enforcer());
    }

    @Override
    public void close() throws IOException {
        try {
            if (partitioned) {
                nodes.on(node).output("nft", "delete table " + TABLE);
            }
            if (paused) {
                nodes.cluster().resume(node + "-agent");
            }
            if (killed) {
                nodes.cluster().restart();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while repairing " + node, e);
        }
        await().ignoreExceptions()
                .until(
                        () -> nodes.client().nodes().withName(node).require().getSpec().getTaints(),
                        List::isEmpty);
    }
}
