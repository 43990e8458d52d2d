package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.trireme.api.names.SuspicionReport;
import io.trireme.chaostests.cluster.Alone;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Traffic leaves an unplugged node, with default settings. The Services {@code manual} and {@code
 * headless} have slices that no controller updates, so they show what the agents do by themselves.
 * {@code benchmarks/run node-failover} checks the times.
 */
@ExtendWith(SharedNodes.class)
@Tag("root")
@Alone
final class NodeLossIT {
    private static final String CLIENT = "node-1";
    private static final String VICTIM = "node-3";
    private static final List<String> SURVIVORS = List.of("node-1", "node-2");

    private final RealNodes nodes;
    private final TestNamespace namespace;
    private final List<String> addresses = new ArrayList<>();

    NodeLossIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    @Test
    void trafficLeavesAnUnpluggedNodeButNotAStoppedAgent() throws Exception {
        createServices();
        awaitAllPeersAlive();
        await().until(this::responders, RealNodes.NAMES::equals);
        double byClient = metric(CLIENT, "suspicions_total");
        double byVictim = metric(VICTIM, "suspicions_total");

        stopAgentForAWhile();
        assertEquals(byClient, metric(CLIENT, "suspicions_total"));

        setLink("down");
        try {
            await().until(() -> readyInSlices("web"), SURVIVORS::equals);
            await().until(this::readyInEndpoints, SURVIVORS::equals);
            await().until(this::responders, SURVIVORS::equals);
            assertEquals(SURVIVORS, resolved());
            assertEquals(List.of(VICTIM), readyInSlices("single"));
            // The control plane's own timeout has not passed, and a suspicion changes no pod.
            assertTrue(Readiness.isPodReady(namespace.pod(VICTIM)));
            assertTrue(metric(CLIENT, "hints_received_total") > 0);
        } finally {
            setLink("up");
        }

        await().until(() -> readyInSlices("web"), RealNodes.NAMES::equals);
        await().until(this::responders, RealNodes.NAMES::equals);
        assertEquals(RealNodes.NAMES, resolved());
        await().until(this::hasNoReports);
        assertEquals(
                byVictim,
                await().ignoreExceptions()
                        .until(() -> metric(VICTIM, "suspicions_total"), _ -> true));
    }

    @Test
    @Tag("chaos")
    void firewallOnTheProbesPortIsNamedAndCausesNoSuspicion() throws Exception {
        awaitAllPeersAlive();
        double suspicions = metric(CLIENT, "suspicions_total");
        var blocked =
                nodes.client()
                        .v1()
                        .events()
                        .inAnyNamespace()
                        .withField("involvedObject.name", VICTIM)
                        .withField("reason", "PeerPortBlocked");

        nodes.on(VICTIM)
                .output(
                        "nft",
                        "add table inet firewall; add chain inet firewall in { type filter hook input priority 0; }; add rule inet firewall in tcp dport 10053 drop");
        try {
            await().until(() -> blocked.list().getItems().size() == SURVIVORS.size());
        } finally {
            nodes.on(VICTIM).output("nft", "delete table inet firewall");
        }

        assertEquals(suspicions, metric(CLIENT, "suspicions_total"));
    }

    private void awaitAllPeersAlive() {
        for (String node : RealNodes.NAMES) {
            await().ignoreExceptions()
                    .until(() ->
                            metric(node, "unknown_nodes") + metric(node, "suspected_nodes") == 0);
        }
    }

    private void stopAgentForAWhile() throws Exception {
        double probes = metric(CLIENT, "probes_total");
        nodes.cluster().pause(VICTIM + "-agent");
        try {
            await().pollInterval(Duration.ofSeconds(1))
                    .until(() -> metric(CLIENT, "probes_total") > probes + 10);
        } finally {
            nodes.cluster().resume(VICTIM + "-agent");
        }
    }

    /** Each pod is named after its node, and responds with that name. */
    private void createServices() {
        for (String node : RealNodes.NAMES) {
            namespace.run(
                    node, node, "hostname >/var/www/index.html; httpd -f -p 8080 -h /var/www");
        }
        var endpoints = new ArrayList<String>();
        for (String node : RealNodes.NAMES) {
            addresses.add(namespace.awaitReady(node).getStatus().getPodIP());
            namespace
                    .client()
                    .pods()
                    .withName(node)
                    .patch(
                            PatchContext.of(PatchType.JSON_MERGE),
                            "{\"metadata\":{\"labels\":{\"tier\":\"web\"}}}");
            endpoints.add("{addresses: [%s], nodeName: %s}".formatted(addresses.getLast(), node));
        }
        createService("web", "selector: {tier: web}");
        createService("single", "selector: {app: " + VICTIM + "}");
        createService("manual", "type: ClusterIP");
        createService("headless", "clusterIP: None");
        for (String service : List.of("manual", "headless")) {
            namespace.create(
                    """
                    apiVersion: discovery.k8s.io/v1
                    kind: EndpointSlice
                    metadata: {name: %1$s, labels: {kubernetes.io/service-name: %1$s}}
                    addressType: IPv4
                    ports: [{port: 8080}]
                    endpoints: %2$s
                    """
                            .formatted(service, endpoints));
        }
        await().until(() -> readyInSlices("web"), RealNodes.NAMES::equals);
    }

    private void createService(String name, String field) {
        namespace.create(
                """
                apiVersion: v1
                kind: Service
                metadata: {name: %s}
                spec: {ports: [{port: 8080}], %s}
                """
                        .formatted(name, field));
    }

    private void setLink(String state) throws Exception {
        String port = "veth" + nodes.cluster().process(VICTIM).pid();
        nodes.onGateway().output("ip", "link", "set", port, state);
    }

    /** The distinct responses to 40 requests, which end with "failed" at the first failure. */
    private List<String> responders() throws Exception {
        String script =
                "for i in $(seq 40); do timeout 1 wget -qO- http://manual:8080 || { echo failed; break; }; done";
        return namespace.exec(CLIENT, "sh", "-c", script).lines().distinct().sorted().toList();
    }

    private List<String> resolved() throws Exception {
        String name = "headless." + namespace.name() + ".svc.cluster.local";
        var answer =
                namespace
                        .exec(CLIENT, "nslookup", "-type=a", name)
                        .lines()
                        .collect(Collectors.toSet());
        return RealNodes.NAMES.stream()
                .filter(node ->
                        answer.contains("Address: " + addresses.get(RealNodes.NAMES.indexOf(node))))
                .toList();
    }

    private List<String> readyInSlices(String service) {
        return namespace
                .client()
                .discovery()
                .v1()
                .endpointSlices()
                .withLabel("kubernetes.io/service-name", service)
                .list()
                .getItems()
                .stream()
                .filter(slice -> slice.getEndpoints() != null)
                .flatMap(slice -> slice.getEndpoints().stream())
                .filter(endpoint -> endpoint.getConditions().getReady())
                .map(Endpoint::getNodeName)
                .sorted()
                .toList();
    }

    private List<String> readyInEndpoints() {
        return namespace.client().endpoints().withName("web").require().getSubsets().stream()
                .flatMap(subset -> subset.getAddresses().stream())
                .map(EndpointAddress::getNodeName)
                .sorted()
                .toList();
    }

    private boolean hasNoReports() {
        return nodes.client().nodes().list().getItems().stream()
                .map(node -> node.getMetadata().getAnnotations())
                .noneMatch(all -> all.containsKey(SuspicionReport.NODES_ANNOTATION));
    }

    private double metric(String node, String name) {
        String prefix = "trireme_peer_liveness_" + name + " ";
        return nodes.client()
                .raw("/api/v1/nodes/" + node + "/proxy/metrics")
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
                .findFirst()
                .orElseThrow();
    }
}
