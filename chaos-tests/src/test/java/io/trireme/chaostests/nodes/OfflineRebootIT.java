package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;

/** Nodes lose power, and return while they cannot use any server. */
@Tag("root")
@Tag("chaos")
final class OfflineRebootIT {
    private static final List<String> NODES = List.of("node-1", "node-2");
    private static final List<String> RESUMED =
            List.of("client", "stranger", "web", "moved", "db-0");
    private static final List<String> WAITING = List.of("fenced", "with-secret", "member-0");
    private static final String SAVED_STATE = "/var/lib/trireme/agent/saved-state";
    private static final String PASSWORD_BASE64 = "Y29ycmVjdC1ob3JzZQ==";
    private static final String SERVE = "mkdir -p /w; echo $TEXT >/w/index.html; httpd -f -h /w";
    private static final String POLL =
            "while :; do echo $(timeout 2 wget -qO- http://web || echo failed) >>/out/$HOSTNAME.calls; "
                    + "cat /var/run/secrets/kubernetes.io/serviceaccount/token >/out/$HOSTNAME.token; sleep 0.3; done";

    /** So many that a Service with one dead endpoint of two does not pass by chance. */
    private static final int CALLS_IN_A_ROW = 20;

    private RealNodes nodes;
    private TestNamespace namespace;

    @Test
    void applicationReturnsWithoutAControlPlaneAndIsReconciledLater() throws Exception {
        try (var own = RealNodes.up(3, NODES.size())) {
            nodes = own;
            namespace = TestNamespace.create(nodes);
            try {
                createApplication();
                String address = namespace.pod("web").getStatus().getPodIP();
                rebootWithoutServers();
                requireApplicationWithoutServers();
                requireNewSandboxKeepsTheAddress();
                List<String> containers = restartAgentWithoutServers();
                requireServerWithoutQuorumChangesNothing();
                requireReconciled();
                assertEquals(address, namespace.pod("web").getStatus().getPodIP());
                assertEquals(containers, nodes.containers("node-2", namespace.name()));
            } finally {
                nodes.cluster().copyLogs(Path.of("target/cluster-logs/OfflineRebootIT"));
            }
        }
    }

    /** Creates a Service with a policy, its pod, and a client on node-1. */
    private void createWebAndClient() {
        namespace.create(
                """
                apiVersion: v1
                kind: List
                items:
                - {apiVersion: v1, kind: ConfigMap, metadata: {name: page}, data: {TEXT: hello}}
                - {apiVersion: v1, kind: Secret, metadata: {name: login}, data: {PASSWORD: "%s"}}
                - apiVersion: v1
                  kind: Service
                  metadata: {name: web}
                  spec: {selector: {app: web}, ports: [{port: 80}]}
                - apiVersion: networking.k8s.io/v1
                  kind: NetworkPolicy
                  metadata: {name: only-client}
                  spec:
                    podSelector: {matchLabels: {app: web}}
                    ingress: [{from: [{podSelector: {matchLabels: {app: client}}}]}]
                - apiVersion: v1
                  kind: PersistentVolumeClaim
                  metadata: {name: data}
                  spec:
                    storageClassName: local
                    accessModes: [ReadWriteOnce]
                    resources: {requests: {storage: 1Mi}}
                """
                        .formatted(PASSWORD_BASE64));
        createPod("web", "node-2", SERVE, "");
        createPod("client", "node-1", POLL, "");
    }

    private void createApplication() throws Exception {
        createWebAndClient();
        createPod("stranger", "node-1", POLL, "");
        for (String pod : List.of("moved", "deleted", "with-secret")) {
            createPod(pod, "node-1", "sleep 86400", "");
        }
        // The Service's second endpoint, which it must drop when the pod does not start again.
        createPod("fenced", "node-1", SERVE, "trireme.io/failover: fenced");
        createStatefulSet("member", "emptyDir: {}", false);
        createStatefulSet("db", "persistentVolumeClaim: {claimName: data}", true);
        namespace.run("once", "node-1", "echo started >>/out/once; sleep 86400");
        RESUMED.forEach(namespace::awaitReady);
        WAITING.forEach(namespace::awaitReady);
        List.of("once", "deleted").forEach(namespace::awaitReady);
        awaitCalls();
        await().until(() -> isSaved("node-1", "deleted") && isSaved("node-2", "web"));
        await().until(() -> isSaved("node-1", "db-0") && isSaved("node-1", "moved"));
        await().until(() -> isSaved("node-1", "client") && isSaved("node-1", "stranger"));
        String web = '"' + namespace.pod("web").getStatus().getPodIP() + '"';
        String fenced = '"' + namespace.pod("fenced").getStatus().getPodIP() + '"';
        String client = '"' + namespace.pod("client").getStatus().getPodIP() + '"';
        await().until(() -> saved("node-1", "endpointslices").contains(web));
        await().until(() -> saved("node-1", "endpointslices").contains(fenced));
        await().until(() -> saved("node-2", "endpointslices").contains(client));
        assertFalse(saved("node-1", "").contains(PASSWORD_BASE64));

        String loss = nodes.cluster().trireme("explain node node-1").requireSuccess().out();
        assertTrue(loss.matches("(?s).*will not move.*/db-0 .*cannot move.*/data .*"), loss);

        // Its container ignores SIGTERM, so the pod is still terminating at the power cut.
        namespace.client().pods().withName("deleted").withGracePeriod(3600).delete();
        await().until(() -> !isSaved("node-1", "deleted"));
    }

    private void createPod(String name, String node, String script, String annotation) {
        String source =
                name.equals("with-secret")
                        ? "secretRef: {name: login}"
                        : "configMapRef: {name: page}";
        namespace.create(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: %s, labels: {app: %s}, annotations: {%s}}
                spec: %s
                """
                        .formatted(
                                name,
                                name.equals("fenced") ? "web" : name,
                                annotation,
                                spec(node, script, source, "emptyDir: {}")));
    }

    private void createStatefulSet(String name, String volume, boolean startsOffline) {
        namespace.create(
                """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: %1$s}
                spec:
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s}, annotations: {trireme.io/offline-start: '%3$s'}}
                    spec: %2$s
                """
                        .formatted(
                                name,
                                spec(
                                        "node-1",
                                        "echo row >>/data/rows; cp /data/rows /out/$HOSTNAME.rows; sleep 86400",
                                        "configMapRef: {name: page}",
                                        volume),
                                startsOffline));
    }

    /** Each start adds a line to a file in the node's /tmp. */
    private String spec(String node, String script, String environment, String volume) {
        return """
        {nodeSelector: {kubernetes.io/hostname: %s}, terminationGracePeriodSeconds: 1, \
        containers: [{name: main, image: "localhost/trireme/busybox:1", envFrom: [{%s}], \
        command: [sh, -c, 'echo started >>/out/$HOSTNAME; %s'], \
        volumeMounts: [{name: out, mountPath: /out}, {name: data, mountPath: /data}]}], \
        volumes: [{name: data, %s}, \
        {name: out, hostPath: {path: /tmp/%s, type: DirectoryOrCreate}}]}\
        """
                .formatted(node, environment, script, volume, namespace.name());
    }

    private void rebootWithoutServers() throws Exception {
        cutPowerAndServers();
        namespace.client().pods().withName("moved").withGracePeriod(0).delete();
        startStoppedProcesses();
    }

    /** It also removes what the nodes' pods have written. */
    private void cutPowerAndServers() throws Exception {
        String addresses = String.join(", ", NODES.stream().map(nodes::address).toList());
        for (String node : NODES) {
            nodes.cluster().kill(node);
            Path output = nodes.cluster().folder().resolve(node + "/tmp/" + namespace.name());
            try (var files = Files.newDirectoryStream(output)) {
                for (Path file : files) {
                    Files.delete(file);
                }
            }
        }
        nodes.onGateway()
                .output(
                        "nft",
                        "add table ip outage; add chain ip outage input { type filter hook input priority 0; }; "
                                + "add rule ip outage input ip saddr { %s } reject"
                                        .formatted(addresses));
    }

    /** The command fails if a node is not ready by then, and leaves all processes running. */
    private void startStoppedProcesses() throws Exception {
        var _ = nodes.cluster().trireme("up", "--wait=12");
    }

    private void requireApplicationWithoutServers() throws Exception {
        awaitCalls();
        await().until(() -> namespace.lines("node-1", "db-0.rows").size() == 2);
        await().until(() -> namespace.lines("node-1", "moved").size() == 1);
        int denied = namespace.lines("node-1", "stranger.calls").size();
        await().until(() -> namespace.lines("node-1", "stranger.calls").size() > denied + 2);
        assertFalse(namespace.lines("node-1", "stranger.calls").contains("hello"));
        assertTrue(token().endsWith(".offline"));
        for (String pod : List.of("fenced", "with-secret", "member-0", "once", "deleted")) {
            assertEquals(List.of(), namespace.lines("node-1", pod), pod);
        }
    }

    /** Waits for new successful calls in a row through DNS, the Service and the policy. */
    private void awaitCalls() throws IOException {
        int before = namespace.lines("node-1", "client.calls").size();
        await().until(
                        () -> namespace.lines("node-1", "client.calls"),
                        calls ->
                                calls.size() >= before + CALLS_IN_A_ROW
                                        && calls.reversed().stream()
                                                .limit(CALLS_IN_A_ROW)
                                                .allMatch("hello"::equals));
    }

    /**
     * A local node's runtime forgets its sandboxes at a reboot. A machine's finds them dead, and
     * their addresses still allocated.
     */
    private void requireNewSandboxKeepsTheAddress() throws Exception {
        for (String id : nodes.containers("node-2", namespace.name())) {
            // The kubelet may have stopped the container of a dead sandbox already.
            var _ = nodes.on("node-2").run("ctr", "-n=k8s.io", "tasks", "kill", "-s=KILL", id);
        }
        await().until(() -> namespace.lines("node-2", "web").size() >= 2);
        awaitCalls();
    }

    /** Returns the containers and sandboxes of the node whose agent was restarted. */
    private List<String> restartAgentWithoutServers() throws Exception {
        List<String> containers = nodes.containers("node-2", namespace.name());
        List<String> starts = namespace.lines("node-2", "web");
        nodes.cluster().kill("node-2-agent");
        startStoppedProcesses();
        await().until(() -> countInLog("node-2", "starting from the saved state") == 2);
        awaitCalls();
        assertEquals(starts, namespace.lines("node-2", "web"));
        return containers;
    }

    private void requireServerWithoutQuorumChangesNothing() throws Exception {
        nodes.cluster().kill("server-2");
        nodes.cluster().kill("server-3");
        nodes.onGateway().output("nft", "delete table ip outage");
        await().during(Duration.ofSeconds(10))
                .until(() -> countInLog("node-1", "replacing the saved state") == 0);
        awaitCalls();
    }

    private void requireReconciled() throws Exception {
        nodes.cluster().restart();
        for (String pod : WAITING) {
            await().until(() -> !namespace.lines("node-1", pod).isEmpty());
        }
        namespace.awaitPod("once", pod -> pod.getStatus().getPhase().equals("Failed"));
        await().until(() -> namespace.client().pods().withName("deleted").get() == null);
        await().until(() -> !isSaved("node-1", "moved"));
        await().until(this::token, token -> !token.isEmpty() && !token.endsWith(".offline"));
        namespace.awaitPod(
                "web",
                pod -> pod.getStatus().getContainerStatuses().getFirst().getRestartCount() >= 2);
        String moved = "labels.\"io.kubernetes.pod.name\"==moved";
        await().until(() ->
                nodes.on("node-1")
                        .output("ctr", "-n=k8s.io", "containers", "ls", "-q", moved)
                        .isEmpty());
        assertEquals(List.of("started"), namespace.lines("node-1", "client"));
        assertEquals(List.of(), namespace.lines("node-1", "once"));
        assertEquals(List.of(), namespace.lines("node-1", "deleted"));
        assertNotEquals(0, countInLog("node-1", "replacing the saved state"));
    }

    private String token() throws IOException {
        Path file = nodes.file("node-1", "/tmp/" + namespace.name() + "/client.token");
        return await().until(() -> Files.readString(file), text -> !text.isEmpty());
    }

    private long countInLog(String node, String text) throws IOException {
        Path log = nodes.cluster().folder().resolve("logs").resolve(node + "-agent.log");
        return Files.readAllLines(log).stream().filter(line -> line.contains(text)).count();
    }

    private boolean isSaved(String node, String pod) throws IOException {
        return saved(node, "pods").contains("\"name\":\"" + pod + "\",\"namespace\"");
    }

    private String saved(String node, String resource) throws IOException {
        var texts = new ArrayList<String>();
        Path directory = nodes.file(node, SAVED_STATE);
        if (Files.exists(directory)) {
            try (var files = Files.newDirectoryStream(directory, resource + "*.gz")) {
                for (Path file : files) {
                    try (var gzip = new GZIPInputStream(Files.newInputStream(file))) {
                        texts.add(new String(gzip.readAllBytes(), UTF_8));
                    } catch (NoSuchFileException _) {
                        // The agent has just removed it.
                    }
                }
            }
        }
        return String.join("\n", texts);
    }
}
