package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.SystemdMachines.SCRIPTS;
import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The commands of docs/tasks/import.md, on a cluster that the real kubeadm has built. Every kubectl
 * uses kubeadm's kubeconfig, which has the first machine's host name. Each test builds on the one
 * before.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("kubeadm")
@Tag("root")
final class KubeadmImportIT {
    private static final String FIRST = "machine-1";
    private static final String WORKER = "machine-2";
    private static final String SECOND = "machine-3";
    private static final List<String> NODES = List.of(FIRST, WORKER, SECOND);
    private static final String PAGE = "sesame";
    private static final String CONTAINERS =
            "kubectl get pods -A -l '!tier,k8s-app!=kube-proxy' -o jsonpath='{.items[*].status.containerStatuses[*].containerID}'";

    private static SystemdMachines machines;
    private static String agentOptions;

    @BeforeAll
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    static void buildTheClusterWithKubeadm() throws Exception {
        Path debian =
                Path.of(System.getProperty("kubeadm.root", "../target/kubeadm-root"))
                        .toAbsolutePath();
        if (Files.notExists(debian)) {
            Programs.HOST.output(SCRIPTS + "/kubeadm-root.sh", debian.toString());
        }
        machines = SystemdMachines.open();
        var _ = SystemdInstallIT.install(machines, NODES, debian);
        SystemdInstallIT.atOnce(
                NODES,
                node -> {
                    for (String file : List.of("kubeadm-node.sh", "kubeadm-application.yaml")) {
                        Files.copy(SCRIPTS.resolve(file), machines.file(node, "/root/" + file));
                    }
                    succeed(node, "bash /root/kubeadm-node.sh prepare");
                    if (!node.equals(WORKER)) {
                        succeed(node, "bash /root/kubeadm-node.sh load_control_plane");
                    }
                });
        succeed(FIRST, "bash /root/kubeadm-node.sh init");
        String join =
                succeed(FIRST, "kubeadm token create --print-join-command")
                        + " --ignore-preflight-errors SystemVerification";
        String key =
                succeed(
                                FIRST,
                                "kubeadm init phase upload-certs --upload-certs --config /root/kubeadm.yaml")
                        .lines()
                        .toList()
                        .getLast();
        succeed(WORKER, join);
        succeed(SECOND, join + " --control-plane --certificate-key " + key);
        succeed(FIRST, "kubectl wait --for=condition=Ready nodes --all --timeout=3m");
        succeed(FIRST, "kubectl apply -f /root/kubeadm-application.yaml");
        awaitWorkloads();
        awaitPodsReachTheServiceByName();
    }

    @AfterAll
    static void powerOff() throws Exception {
        if (machines != null) {
            try (var running = machines) {
                running.copyJournals(Path.of("target", "systemd-logs", "kubeadm"));
            }
        }
    }

    @Test
    @Order(1)
    void applicationServesWhileTheControlPlaneIsReplaced() throws Exception {
        String containers = succeed(FIRST, CONTAINERS);
        try (var _ = probe(NODES)) {
            procedure("Move a kubeadm cluster", Map.of())
                    .on("the first machine", FIRST)
                    .on("every control plane machine", SECOND, FIRST)
                    .on("the first machine", FIRST)
                    .on("every control plane machine", SECOND, FIRST)
                    .on("the first machine", FIRST)
                    .on("the other control plane machines", SECOND)
                    .on("the first machine", FIRST)
                    .requireFinished();
            agentOptions =
                    succeed(
                            FIRST,
                            "trireme import /root/snapshot.db --old-pki /etc/kubernetes/pki --dry-run | grep '^ *--agent-arg='");

            assertEquals(
                    "https://machine-1:6443",
                    succeed(FIRST, "kubectl config view -o jsonpath={..server}"));
            succeed(FIRST, "kubectl wait --for=condition=Ready nodes --all --timeout=3m");
            awaitWorkloads();
            assertEquals(containers, succeed(FIRST, CONTAINERS));
        }
    }

    @Test
    @Order(2)
    void kubeletsServeLogsAndRollTheApplicationOut() throws Exception {
        try (var _ = probe(NODES)) {
            String requests =
                    "kubectl get csr -o name --field-selector spec.signerName=kubernetes.io/kubelet-serving";
            for (String node : NODES) {
                String before = succeed(FIRST, requests);
                var procedure =
                        procedure("Keep a kubelet", Map.of("REQUEST", "$(" + requests + ")"))
                                .on("the node", node);
                await().until(() -> !succeed(FIRST, requests).equals(before));
                procedure.on("a server", FIRST).requireFinished();
                awaitWorkloads();
            }

            awaitPodsReachTheServiceByName();
            rollOut();
        }
    }

    @Test
    @Order(3)
    void agentReplacesTheWorkersKubelet() throws Exception {
        replaceKubelet(WORKER);
    }

    @Test
    @Order(4)
    void agentsReplaceTheKubeletsBesideRunningServers() throws Exception {
        String pid = "systemctl show -P MainPID trireme-server";
        for (String node : List.of(FIRST, SECOND)) {
            String server = succeed(node, pid);
            Result early =
                    type(node, succeed(node, "trireme token create --worker") + " " + agentOptions);
            assertTrue(
                    !early.success() && early.err().contains("pods of another kubelet"),
                    early::describe);

            replaceKubelet(node);

            assertEquals(server, succeed(node, pid));
        }
    }

    @Test
    @Order(5)
    void agentsReplaceKubeProxyAndCoreDns() throws Exception {
        try (var _ = probe(NODES)) {
            procedure("Replace kube-proxy and CoreDNS", Map.of())
                    .on("every node", FIRST, WORKER, SECOND)
                    .on("a server", FIRST)
                    .on("every node", FIRST, WORKER, SECOND)
                    .on("a server", FIRST)
                    .requireFinished();

            rollOut();
            awaitPodsReachTheServiceByName();
        }
    }

    @Test
    @Order(6)
    void podsFindTheAgentsDirectoryWhereTheKubeletsWas() throws Exception {
        for (String node :
                succeed(FIRST, "kubectl get pods -o jsonpath={..nodeName}").split(" ", -1)) {
            succeed(node, "test -L /var/lib/kubelet");
        }
    }

    private static void replaceKubelet(String node) throws Exception {
        try (var _ = probe(NODES.stream().filter(other -> !other.equals(node)).toList())) {
            procedure(
                            "Replace a kubelet with the agent",
                            Map.of("NODE", node, "--agent-arg=…", agentOptions))
                    .on("a server", FIRST)
                    .on("the node", node)
                    .on("a server", FIRST)
                    .requireFinished();

            await().untilAsserted(() -> succeed(node, "pgrep -x kube-proxy"));
            awaitWorkloads();
            awaitPodsReachTheServiceByName();
        }
    }

    private static void rollOut() throws IOException, InterruptedException {
        succeed(
                FIRST,
                "kubectl rollout restart deployment/web; kubectl rollout status deployment/web --timeout=3m");
    }

    private static void awaitWorkloads() throws IOException, InterruptedException {
        succeed(
                FIRST,
                "kubectl rollout status --timeout=3m -n kube-system daemonset/kube-proxy deployment/coredns");
        succeed(FIRST, "kubectl rollout status --timeout=3m deployment/web");
    }

    private static void awaitPodsReachTheServiceByName() {
        String ask =
                """
                for pod in $(kubectl get pods -o name); do
                    echo $(kubectl logs $pod) $(kubectl exec $pod -- timeout 5 wget -qO- http://web)
                done 2>&1\
                """;
        await().pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() ->
                        assertEquals(
                                Collections.nCopies(3, "started " + PAGE),
                                succeed(FIRST, ask).lines().toList()));
    }

    private static NodePortProbe probe(List<String> nodes) throws IOException {
        return NodePortProbe.start(machines, nodes, 30080, PAGE);
    }

    private static Procedure procedure(String heading, Map<String, String> values)
            throws IOException {
        return new Procedure(
                KubeadmImportIT::type, Path.of("../docs/tasks/import.md"), heading, values);
    }

    private static Result type(String machine, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(machine, "unset KUBECONFIG; " + commandLine);
    }

    private static String succeed(String machine, String commandLine)
            throws IOException, InterruptedException {
        return type(machine, commandLine).requireSuccess().out().strip();
    }
}
