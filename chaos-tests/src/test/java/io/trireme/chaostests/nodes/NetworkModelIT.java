package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.ConcurrentTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Kubernetes' network model across three nodes, judged by the address that the peer sees. */
@ExtendWith(SharedNodes.class)
@Tag("root")
final class NetworkModelIT {
    /** Reserved for documentation (RFC 5737), and present only in the cluster's own network. */
    private static final String OUTSIDE = "198.51.100.1";

    private final RealNodes nodes;
    private final TestNamespace namespace;

    NetworkModelIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    @ConcurrentTest
    void podsAndNodesReachEveryPodWithoutNat() throws Exception {
        var pods = startPeerServers();

        for (String from : RealNodes.NAMES) {
            String own = namespace.exec(from, "ip", "-o", "-4", "address", "show", "dev", "eth0");
            assertTrue(own.contains(" " + pods.get(from) + "/"), own);
            for (String to : RealNodes.NAMES) {
                String url = PeerServer.url(pods.get(to));
                assertEquals(
                        pods.get(from),
                        namespace.exec(from, "wget", "-qO-", url),
                        "pod on " + from + " to " + to);

                // A node reaches its own pods from its address on their bridge.
                String source =
                        nodes.on(from)
                                .output("ip", "route", "get", pods.get(to))
                                .replaceAll("(?s).* src (\\S+).*", "$1");
                assertEquals(
                        source,
                        nodes.on(from).output("busybox", "wget", "-qO-", "-Yoff", url),
                        from + " to pod on " + to);
            }
            String proxy =
                    "/api/v1/namespaces/%s/pods/%s:8080/proxy/cgi-bin/peer"
                            .formatted(namespace.name(), from);
            assertEquals(
                    "172.30.0.1",
                    namespace.kubectl("get", "--raw", proxy),
                    "server to pod on " + from);
        }
    }

    @ConcurrentTest
    void egressIsMasqueradedButTrafficToNodesIsNot() throws Exception {
        namespace.run("client", "node-1", "sleep 3600");
        String pod = namespace.awaitReady("client").getStatus().getPodIP();
        nodes.onGateway().output("ip", "address", "replace", OUTSIDE + "/32", "dev", "lo");
        var secondNode = Programs.inNetworkOf(nodes.cluster().process("node-2").pid());

        try (var outside = PeerServer.start(nodes.onGateway(), OUTSIDE);
                var onNode = PeerServer.start(secondNode, nodes.address("node-2"))) {
            assertEquals(
                    nodes.address("node-1"),
                    namespace.exec("client", "wget", "-qO-", outside.url()));
            assertEquals(pod, namespace.exec("client", "wget", "-qO-", onNode.url()));
        }
    }

    @ConcurrentTest
    void clusterDnsAnswersOverUdpAndTcp() throws Exception {
        for (String transport : List.of("+notcp", "+tcp")) {
            assertEquals(
                    "10.96.0.1",
                    nodes.on("node-1")
                            .output(
                                    "dig",
                                    transport,
                                    "+short",
                                    "@10.96.0.10",
                                    "kubernetes.default.svc.cluster.local"));
        }
    }

    @ConcurrentTest
    void podsReachTheKubernetesService() throws Exception {
        namespace.run(
                "client",
                "node-3",
                "nc -w 60 kubernetes.default 443 -e true; echo $? $KUBERNETES_SERVICE_HOST >/out/result");

        await().until(() -> !namespace.lines("node-3", "result").isEmpty());

        assertEquals(List.of("0 10.96.0.1"), namespace.lines("node-3", "result"));
    }

    /** Starts a pod on each node, named like the node, and returns their addresses. */
    private Map<String, String> startPeerServers() throws Exception {
        RealNodes.NAMES.forEach(
                node -> namespace.run(node, node, PeerServer.script("/var/www", "0.0.0.0")));
        var pods = new TreeMap<String, String>();
        for (String node : RealNodes.NAMES) {
            pods.put(node, namespace.awaitReady(node).getStatus().getPodIP());
            PeerServer.awaitListening(nodes.on(node), pods.get(node));
        }
        return pods;
    }
}
