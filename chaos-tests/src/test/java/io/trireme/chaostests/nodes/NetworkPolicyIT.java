package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.ConcurrentTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/** NetworkPolicies from the API to real pods' packets. */
@ExtendWith(SharedNodes.class)
@Tag("root")
final class NetworkPolicyIT {
    private final RealNodes nodes;
    private final TestNamespace namespace;

    NetworkPolicyIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    @ConcurrentTest
    void policiesHoldFromAPodsFirstPacketAndFollowLabels() throws Exception {
        namespace.create(
                """
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: server}
                spec:
                  podSelector: {matchLabels: {app: server}}
                  ingress:
                  - from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [friend, jailed]}]}}]
                    ports: [{port: 8080}]
                ---
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: jailed}
                spec:
                  podSelector: {matchLabels: {app: jailed}}
                  policyTypes: [Egress]
                  egress:
                  - to:
                    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}
                      podSelector: {matchLabels: {k8s-app: kube-dns}}
                    ports: [{port: 53, protocol: UDP}]
                ---
                apiVersion: v1
                kind: Service
                metadata: {name: server}
                spec: {selector: {app: server}, ports: [{port: 80, targetPort: 8080}]}
                """);
        namespace.run("server", "node-1", PeerServer.script("/var/www", "0.0.0.0"));
        namespace.run("friend", "node-3", "sleep 3600");
        namespace.run("stranger", "node-1", "sleep 3600");
        String server = namespace.awaitReady("server").getStatus().getPodIP();
        namespace.awaitReady("friend");
        namespace.awaitReady("stranger");
        PeerServer.awaitListening(nodes.on("node-1"), server);
        await().until(() -> tryService("friend").equals("open"));

        namespace.run(
                "jailed",
                "node-2",
                "(%s) >/out/first; sleep 3600".formatted(probe(server + " 8080")));
        assertEquals("closed", tryService("stranger"));
        await().until(() -> !namespace.lines("node-2", "first").isEmpty());
        assertEquals(List.of("closed"), namespace.lines("node-2", "first"));
        namespace.awaitReady("jailed");
        assertEquals(
                "10.96.0.1",
                namespace.exec(
                        "jailed",
                        "sh",
                        "-c",
                        "nslookup -type=a kubernetes.default.svc.cluster.local | grep -o '10.96.0.1$'"));

        namespace.kubectl("label", "--overwrite", "pod", "stranger", "app=friend");
        namespace.kubectl("label", "--overwrite", "pod", "friend", "app=stranger");
        await().until(() -> tryService("stranger").equals("open"));
        await().until(() -> tryService("friend").equals("closed"));
        namespace.kubectl("delete", "networkpolicy", "jailed");
        await().until(() -> tryService("jailed").equals("open"));
    }

    @ConcurrentTest
    void podWithoutEgressIsBoundToItsAddressAndResolvesOnlyClusterNames() throws Exception {
        namespace.create(
                """
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: sealed}
                spec: {podSelector: {matchLabels: {app: sealed}}, policyTypes: [Egress]}
                """);
        namespace.run("sealed", "node-1", "sleep 3600");
        namespace.run("free", "node-1", "sleep 3600");
        String address = namespace.awaitReady("sealed").getStatus().getPodIP();
        namespace.awaitReady("free");

        String rules = nodes.on("node-1").output("nft", "list table bridge trireme-sources");
        assertTrue(rules.contains("ip saddr " + address + " accept"), rules);
        assertTrue(rules.contains(namespace.exec("sealed", "cat", "/sys/class/net/eth0/address")));
        // The node has no upstream server, so a query that it would forward fails.
        assertEquals("SERVFAIL", lookUp("free", "outside.example."));
        await().until(() -> lookUp("sealed", "outside.example.").equals("NXDOMAIN"));
        assertEquals("10.96.0.1", lookUp("sealed", "kubernetes.default.svc.cluster.local."));
    }

    private String lookUp(String pod, String name) throws Exception {
        return namespace.exec(
                pod,
                "sh",
                "-c",
                "nslookup -type=a " + name + " | grep -oE 'SERVFAIL|NXDOMAIN|10.96.0.1$'");
    }

    private String tryService(String pod) throws Exception {
        return namespace.exec(pod, "sh", "-c", probe("server 80"));
    }

    private static String probe(String hostAndPort) {
        return "nc -w 1 " + hostAndPort + " -e true 2>/dev/null && echo open || echo closed";
    }
}
