package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.client.readiness.Readiness;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.client.tls.TlsContexts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

import javax.net.ssl.SSLContext;

/** The add-on {@code ingress}, with the real Traefik, serves an application over HTTPS. */
@Tag("add-ons")
@Tag("root")
@ExtendWith(SharedNodes.class)
final class TraefikIT {
    private static final String RESPONSE = "hello from web-";
    private static final String IMAGE = "localhost/traefik:test";
    private static final String ADDRESS = "203.0.113.80";
    private static final String NAMESPACE = "trireme-ingress";

    private static final Duration QUIET = Duration.ofSeconds(3);

    @TempDir private Path directory;

    @Test
    void servesThroughARollingUpdateAndTheLossOfNodes(RealNodes nodes, TestNamespace namespace)
            throws Exception {
        AddOns.require("curl", "Debian");
        var cluster = nodes.cluster();
        cluster.trireme("image import", HostImages.traefik(directory, IMAGE).toString())
                .requireSuccess();
        AddOns.certify(directory, "DNS:web.test");
        namespace.kubectl(
                "create",
                "secret",
                "tls",
                "web",
                "--cert=" + directory + "/tls.crt",
                "--key=" + directory + "/tls.key");
        namespace.createExample();
        try {
            var enabled =
                    cluster.trireme(
                                    "addon enable ingress",
                                    "--image=" + IMAGE,
                                    "--address=" + ADDRESS,
                                    "--yes")
                            .requireSuccess();
            assertTrue(enabled.out().contains("ports 80 and 443 of " + ADDRESS), enabled::out);
            namespace.kubectl("create", "ingress", "web", "--rule=web.test/*=web:http,tls=web");
            await().until(
                            () ->
                                    namespace.kubectl(
                                            "get",
                                            "ingress/web",
                                            "--output=jsonpath={.spec.ingressClassName} {.status.loadBalancer.ingress[0].ip}"),
                            ("traefik " + ADDRESS)::equals);
            awaitReplicas(nodes);

            failsNoRequestInARollingUpdate(nodes, namespace);
            isServedAgainAfterTheLossOfNodes(nodes, namespace);
        } finally {
            cluster.trireme("addon disable ingress", "--yes");
        }
        assertEquals(List.of(), nodes.client().network().v1().ingressClasses().list().getItems());
    }

    private void failsNoRequestInARollingUpdate(RealNodes nodes, TestNamespace namespace)
            throws Exception {
        String script =
                """
                get() { curl -sSf -m 30 --noproxy '*' --cacert "$0/tls.crt" --resolve "web.test:443:$1" https://web.test; }
                until get "$1"; do sleep 0.5; done
                while :; do get "$1" 2>&1; sleep 0.05; done
                """;

        try (var client =
                nodes.onGateway().start("sh", "-c", script, directory.toString(), ADDRESS)) {
            await().until(() -> Set.copyOf(client.lines()).size() >= 3);
            namespace.kubectl("rollout", "restart", "deployment/web");
            namespace.kubectl("rollout", "status", "deployment/web");
            await().until(() ->
                    namespace.client().pods().withLabel("app", "web").list().getItems().size()
                            == 3);
            int before = client.lines().size();
            await().until(() -> client.lines().size() > before + 30);

            List<String> responses = client.lines();
            assertEquals(
                    List.of(),
                    responses.stream().filter(line -> !line.startsWith(RESPONSE)).toList());
            assertEquals(6, Set.copyOf(responses).size(), "old and new pods have responded");
            System.out.println(responses.size() + " requests through Traefik");
        }
    }

    /** Each lost machine is also the server that leads Raft. The goal is 5 s for each figure. */
    private void isServedAgainAfterTheLossOfNodes(RealNodes nodes, TestNamespace namespace)
            throws Exception {
        SSLContext tls = TlsContexts.trusting(Files.readAllBytes(directory.resolve("tls.crt")));
        try (var client =
                OutsideClient.start(nodes.cluster().folder(), ADDRESS, 443, getHello(tls))) {
            for (boolean holder : List.of(true, false)) {
                double _ = client.awaitServed();
                String holding = client.holder();
                String node =
                        holder
                                ? holding
                                : nodesOf(nodes, namespace.name(), "app=web").stream()
                                        .filter(one -> !one.equals(holding))
                                        .findFirst()
                                        .orElseThrow();
                String server =
                        nodes.cluster()
                                .awaitStatus(ClusterState::whole, Duration.ofMinutes(3))
                                .raftLeader()
                                .orElseThrow();
                try (var faults = new NodeFaults(nodes, node)) {
                    long lost = System.nanoTime();
                    faults.cutPowerWith(server);
                    await().ignoreExceptions()
                            .until(() -> !readyEndpointNodes(namespace).contains(node));
                    double gap = client.awaitServed();
                    System.out.printf(
                            "lost %s: longest gap %.2f s, last failure ended after %.2f s%n",
                            holder ? "the node with the address" : "another node",
                            gap,
                            client.lastFailureAfter(lost));
                    assertEquals(!holder, client.holder().equals(holding));
                }
                if (holder) {
                    awaitReplicas(nodes);
                    await().until(() -> readyEndpointNodes(namespace).size() == 3);
                    // The pods of the node may count as ready before they run again.
                    await().until(() ->
                            client.lastFailureAfter(System.nanoTime() - QUIET.toNanos()) == 0);
                }
            }
        }
    }

    private static OutsideClient.Exchange getHello(SSLContext tls) {
        return plain -> {
            try (var socket = tls.getSocketFactory().createSocket(plain, "web.test", 443, true)) {
                socket.getOutputStream()
                        .write("GET / HTTP/1.0\r\nHost: web.test\r\n\r\n".getBytes(UTF_8));
                if (!new String(socket.getInputStream().readAllBytes(), UTF_8).contains(RESPONSE)) {
                    throw new IOException("unexpected response");
                }
            }
        };
    }

    private static void awaitReplicas(RealNodes nodes) {
        await().until(() ->
                nodesOf(nodes, NAMESPACE, "app.kubernetes.io/name=traefik").size() == 2);
    }

    /** The nodes with a ready pod. */
    private static List<String> nodesOf(RealNodes nodes, String namespace, String selector) {
        return nodes
                .client()
                .pods()
                .inNamespace(namespace)
                .withLabelSelector(selector)
                .list()
                .getItems()
                .stream()
                .filter(Readiness::isPodReady)
                .map(pod -> pod.getSpec().getNodeName())
                .distinct()
                .toList();
    }

    private static List<String> readyEndpointNodes(TestNamespace namespace) {
        return namespace.client().discovery().v1().endpointSlices().list().getItems().stream()
                .flatMap(slice -> slice.getEndpoints().stream())
                .filter(endpoint -> endpoint.getConditions().getReady())
                .map(endpoint -> endpoint.getNodeName())
                .toList();
    }
}
