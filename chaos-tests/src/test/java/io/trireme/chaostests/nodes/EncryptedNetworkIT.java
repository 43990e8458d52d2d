package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.RunningCommand;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Real agents and pods with {@code pod-network: wireguard}, under a capture of the nodes' network.
 */
@Tag("chaos")
@Tag("root")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class EncryptedNetworkIT {
    private static final String PLANTED = "planted-text";

    /** The DNS query is a datagram with the text, which needs no handshake to show. */
    private static final String POLL =
            "while :; do timeout 1 nslookup planted-text. 10.244.99.9 >/dev/null & echo $(timeout 2 wget -qO- http://web || echo failed) >>/out/$HOSTNAME; sleep 0.3; done";

    private static RealNodes nodes;
    private static RunningCluster cluster;
    private static TestNamespace namespace;
    private static RunningCommand tcpdump;
    private static Path capture;

    @BeforeAll
    static void up(@TempDir Path directory) throws Exception {
        nodes = RealNodes.up(1, 2, "--set=pod-network=wireguard", "--set=node-failover=fast");
        cluster = nodes.cluster();
        capture = directory.resolve("nodes.pcap");
        tcpdump =
                nodes.onGateway()
                        .start(
                                "tcpdump",
                                "-iany",
                                "-U",
                                "-Zroot",
                                "-w",
                                capture.toString(),
                                "not port 6443 and not port 2380");
        await().until(() -> Files.exists(capture));
        namespace = TestNamespace.create(nodes);
        namespace.create(
                """
                apiVersion: v1
                kind: Service
                metadata: {name: web}
                spec: {selector: {app: web}, ports: [{port: 80}]}
                ---
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: only-client}
                spec:
                  podSelector: {matchLabels: {app: web}}
                  ingress: [{from: [{podSelector: {matchLabels: {app: client}}}]}]
                """);
        createPod(
                "web",
                "node-2",
                "mkdir -p /w; echo " + PLANTED + " >/w/index.html; httpd -f -h /w");
        createPod("client", "node-1", POLL);
        createPod("stranger", "node-1", POLL);
        awaitCalls();
    }

    @AfterAll
    static void down() throws IOException {
        try (var _ = nodes;
                var _ = tcpdump) {
            if (cluster != null) {
                cluster.copyLogs(Path.of("target/cluster-logs/EncryptedNetworkIT"));
            }
        }
    }

    /** A node's datagram to its gateway is not encrypted, and shows that the capture works. */
    @AfterEach
    void captureHasNoPlantedTextAndThePolicyHeld() throws Exception {
        String visible = UUID.randomUUID().toString();
        nodes.on("node-1").output("bash", "-c", "echo $0 >/dev/udp/$1/9", visible, "172.30.0.1");
        await().until(() -> Files.readString(capture, ISO_8859_1).contains(visible));
        assertFalse(Files.readString(capture, ISO_8859_1).contains(PLANTED));
        assertEquals(Set.of("failed"), Set.copyOf(namespace.lines("node-1", "stranger")));
    }

    @Test
    @Order(1)
    void checkPassesAndTheSettingCannotChange() throws Exception {
        cluster.trireme("check").requireSuccess();
        for (var refused :
                List.of(
                        cluster.trireme("config set", "pod-network=routes"),
                        cluster.trireme("up", "--unset=pod-network"))) {
            assertTrue(
                    refused.err().contains("cannot change from wireguard to routes"),
                    refused::toString);
        }
    }

    /** Meanwhile the other node answers the client's DNS queries. */
    @Test
    @Order(2)
    void trafficContinuesWhileAnAgentRestarts() throws Exception {
        cluster.stop("node-1-agent");
        try {
            awaitCalls();
        } finally {
            cluster.restart();
        }
        awaitCalls();
        assertFalse(Files.readString(capture, ISO_8859_1).contains(namespace.name() + "\3svc"));
    }

    @Test
    @Order(3)
    void lostDeviceIsReplaced() throws Exception {
        nodes.on("node-1").output("ip", "link", "delete", "trireme-wg");
        awaitCalls();
    }

    @Test
    @Order(4)
    void nodeRebootsIntoTheTunnelWithoutAServer() throws Exception {
        String web = namespace.pod("web").getStatus().getPodIP();
        String saved = "cd /var/lib/trireme/agent/saved-state; zcat -f $(find . -type f)";
        await().ignoreExceptions()
                .until(() -> {
                    String state = nodes.on("node-1").output("sh", "-c", saved);
                    return state.contains('"' + web + '"') && state.contains("nslookup");
                });
        nodes.onGateway()
                .output(
                        "nft",
                        "add table ip outage; add chain ip outage input { type filter hook input priority 0; }; add rule ip outage input iifname cluster tcp dport 6443 reject");
        try {
            cluster.kill("node-1");
            // The command may fail, since no node is ready, but it leaves all processes running.
            var _ = cluster.trireme("up", "--wait=25");
            awaitCalls();
        } finally {
            nodes.onGateway().output("nft", "delete table ip outage");
        }
        cluster.restart();
        awaitCalls();
    }

    @Test
    @Order(5)
    void deadNodesPodsAreEvictedAtTheFastPace() throws Exception {
        namespace.run("evicted", "node-2", "sleep 86400");
        namespace.awaitReady("evicted");
        cluster.kill("node-2");
        // Standard failover would take longer than this waits.
        namespace.awaitPod("evicted", Pod::isMarkedForDeletion);
    }

    /** It tolerates every taint, so fast failover does not evict it during the reboot. */
    private static void createPod(String name, String node, String script) {
        namespace.create(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: %1$s, labels: {app: %1$s}}
                spec:
                  nodeName: %2$s
                  tolerations: [{operator: Exists}]
                  containers:
                    - name: main
                      image: localhost/trireme/busybox:1
                      command: [sh, -c, '%3$s']
                      volumeMounts: [{name: out, mountPath: /out}]
                  volumes: [{name: out, hostPath: {path: /tmp/%4$s, type: DirectoryOrCreate}}]
                """
                        .formatted(name, node, script, namespace.name()));
        namespace.awaitReady(name);
    }

    /** Waits for new calls through DNS, the Service and the policy. */
    private static void awaitCalls() throws IOException {
        int before = namespace.lines("node-1", "client").size();
        await().until(() ->
                namespace.lines("node-1", "client").stream()
                                .skip(before)
                                .filter(PLANTED::equals)
                                .count()
                        >= 5);
    }
}
