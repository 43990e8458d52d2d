package io.trireme.chaostests.nodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.SecondLane;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;

/**
 * The commands of docs/getting-started/install.md on three empty machines. Each test builds on the
 * one before.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("root")
@SecondLane
final class InstallIT {
    private static final String FIRST = "node-1";
    private static final String THIRD = "node-3";

    /** Prints whatever Trireme may have left on a machine. */
    static final String LEFTOVERS =
            """
            find /etc/trireme /var/lib/trireme* /var/log/trireme /run/trireme-*.pid /etc/cni/net.d/* -maxdepth 0 2>/dev/null
            cat /proc/[0-9]*/comm 2>/dev/null | grep -E 'java|httpd'
            ctr --namespace k8s.io containers list --quiet
            { nft list tables; ip link; %s; } | grep -E 'trireme(0|-vxlan|-network|-metadata|-sources|-proxy|-dns|-agent)'
            ip route show table all proto 116
            ip address show dev lo | grep 10.96
            true
            """
                    .formatted(RealNodes.OWN_MOUNTS);

    /** The machines share a disk that may be nearly full, and cannot pull their images again. */
    static final String NO_EVICTION =
            " --agent-arg=--eviction-hard= --agent-arg=--image-gc-high-threshold=100";

    private static EmptyMachines machines;
    private static String joinServer;
    private static String joinWorker;

    @BeforeAll
    static void initAndJoinTwoServersAtOnce() throws Exception {
        machines = EmptyMachines.boot();
        long start = System.nanoTime();
        succeed(
                FIRST,
                "echo '{apiVersion: v1, kind: Namespace, metadata: {name: first}}' >/tmp/first.yaml");
        var printed =
                machines.typeAndCacheClasses(
                                FIRST, "trireme init --addon /tmp/first.yaml" + NO_EVICTION)
                        .requireSuccess()
                        .out()
                        .lines()
                        .map(String::strip)
                        .filter(line -> line.startsWith("trireme join "))
                        .toList();
        assertEquals(2, printed.size(), printed::toString);
        joinServer = printed.getFirst() + NO_EVICTION;
        joinWorker = printed.getLast() + NO_EVICTION;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var second = threads.submit(() -> machines.type("node-2", joinServer));
            succeed(THIRD, joinServer);
            var joined = second.get().requireSuccess();
            assertTrue(joined.out().contains("Node node-2 is Ready."), joined::describe);
            assertTrue(joined.err().contains("Checking node node-2"), joined::describe);
        }
        System.out.printf("three Ready nodes after %.1f s%n", (System.nanoTime() - start) / 1e9);
    }

    @AfterAll
    static void powerOff() throws IOException {
        if (machines != null) {
            machines.close();
        }
    }

    @Test
    @Order(1)
    void everyMachineIsAVoterAndAReadyNode() throws Exception {
        assertEquals(EmptyMachines.NAMES, voters());
        assertEquals("node-1=True node-2=True node-3=True", nodes());
        assertEquals(
                3,
                succeed(
                                FIRST,
                                "kubectl get nodes -o name -l node-role.kubernetes.io/control-plane=")
                        .lines()
                        .count());
        String status = succeed(FIRST, "trireme status --timeout=60s");
        EmptyMachines.NAMES.forEach(name -> assertTrue(status.contains(name), status));
    }

    @Test
    @Order(1)
    void containerdFindsWhatIsInstalledIntoTheUsualCniDirectory() throws Exception {
        succeed(
                FIRST,
                "test /opt/cni/bin -ef \"$(grep -o 'bin_dir = \"[^\"]*' /run/trireme/cluster/node-1/containerd.toml | cut -d'\"' -f2)\"");
    }

    @Test
    @Order(1)
    void serviceCannotTakeAServersOrANodesPorts() throws Exception {
        String address =
                succeed(
                        FIRST,
                        "kubectl get node node-1 -o jsonpath='{.status.addresses[0].address}'");
        succeed(
                FIRST,
                """
                echo 'apiVersion: v1
                kind: Service
                metadata: {name: taker}
                spec:
                  externalIPs: [%s]
                  ports: [{name: a, port: 6443}, {name: b, port: 2380}, {name: c, port: 10250}, {name: d, port: 81}]' |
                kubectl create -f -\
                """
                        .formatted(address));

        String list = "nft list map inet trireme-proxy addresses4";
        await().until(() -> succeed(THIRD, list).contains(address + " . tcp . 81 "));
        String frontends = succeed(THIRD, list);
        for (int port : List.of(6443, 2380, 10250)) {
            assertFalse(frontends.contains(address + " . tcp . " + port + " :"), frontends);
        }
        await().until(() -> succeed(FIRST, "kubectl get events").contains("ReservedPort"));
        succeed(FIRST, "kubectl delete service taker");
    }

    @Test
    @Order(1)
    void addonOfInitIsApplied() throws Exception {
        requireFirstAddon();
    }

    private static void requireFirstAddon() throws Exception {
        // Adding it again changes nothing, and waits for its health.
        String printed = succeed(FIRST, "trireme addon add /tmp/first.yaml");

        assertTrue(printed.contains("already has this change"), printed);
        assertEquals(
                "namespace/first",
                succeed(FIRST, "kubectl get namespaces -o name -l trireme.io/addon=first"));
    }

    @Test
    @Order(2)
    void repeatedInitDoesNotChangeAnAddon() throws Exception {
        succeed(
                FIRST,
                "mkdir /tmp/other && sed s/first/second/ /tmp/first.yaml >/tmp/other/first.yaml");

        String printed = succeed(FIRST, "trireme init --addon /tmp/other/first.yaml" + NO_EVICTION);

        assertTrue(printed.contains("another version of the add-on first"), printed);
        requireFirstAddon();
    }

    @Test
    @Order(2)
    void podOnAServersMachineServesAndItsLogsCanBeRead() throws Exception {
        succeed(
                FIRST,
                """
                kubectl run web --image=localhost/trireme/busybox:1 --port=80 --expose \
                --overrides='{"spec":{"nodeName":"node-3","terminationGracePeriodSeconds":1}}' \
                -- sh -c 'echo hello >/var/www/index.html; echo started; exec httpd -f -h /var/www' &&
                kubectl wait --for=condition=Ready pod/web --timeout=120s\
                """);
        String address = succeed(FIRST, "kubectl get service web -o jsonpath={.spec.clusterIP}");
        await().atMost(TestNamespace.LIMIT)
                .untilAsserted(() ->
                        assertEquals(
                                "hello",
                                succeed(
                                        "node-2",
                                        "timeout 5 busybox wget -qO- http://" + address)));
        assertEquals("started", succeed(FIRST, "kubectl logs web"));
        assertEquals("web", succeed("node-2", "kubectl exec web -- hostname"));
        await().atMost(TestNamespace.LIMIT)
                .untilAsserted(() ->
                        assertEquals(
                                3,
                                succeed(FIRST, "kubectl top nodes --no-headers")
                                        .lines()
                                        .filter(line -> line.contains("Mi"))
                                        .count()));
    }

    @Test
    @Order(3)
    void nodesServingCertificateIsNotValidForTheApiServerOnItsMachine() throws Exception {
        String names =
                succeed(
                        FIRST,
                        "openssl x509 -noout -ext subjectAltName -in /var/lib/trireme-agent/agent/kubelet-serving.pem");
        assertEquals(
                "DNS:node-1.kubelet.trireme.internal", names.lines().toList().getLast().strip());
    }

    @Test
    @Order(4)
    void serverThatLeavesKeepsNothingAndIsForgotten() throws Exception {
        Result rejected = machines.type(THIRD, "trireme leave");
        assertEquals(78, rejected.exit(), rejected::describe);
        assertTrue(rejected.err().contains("accept that): default/web"), rejected::describe);

        String plan = succeed(THIRD, "trireme leave --delete-unmanaged-pods");
        assertTrue(plan.contains("evict default/web"), plan);
        assertEquals("", succeed(THIRD, LEFTOVERS));
        assertEquals(List.of("node-1", "node-2"), voters());
        assertEquals("node-1=True node-2=True", nodes());
    }

    @Test
    @Order(5)
    void workersTokenJoinsAWorkerButNoServer() throws Exception {
        Result rejected = machines.type(THIRD, joinWorker.replace(" --worker", ""));
        assertEquals(78, rejected.exit(), rejected::describe);
        assertTrue(rejected.err().contains("cannot join a server"), rejected::describe);
        String plan = succeed(THIRD, joinWorker + " --dry-run");
        assertTrue(plan.contains("as a worker."), plan);
        assertEquals("", succeed(THIRD, LEFTOVERS));

        String joined = succeed(THIRD, joinWorker + " --timeout=20m");
        assertTrue(joined.endsWith("No check failed."), joined);
        assertEquals("", succeed(THIRD, "ls /var/lib/trireme-agent/manifests"));
        assertEquals("node-1=True node-2=True node-3=True", nodes());
        assertEquals(List.of("node-1", "node-2"), voters());
        assertEquals("agent.env\ninstall.json", succeed(THIRD, "ls /etc/trireme"));
    }

    @Test
    @Order(6)
    void workerRestartsItsAgentWhenAServerAsks() throws Exception {
        String pid = "cat /run/trireme-agent.pid";
        String before = succeed(THIRD, pid);

        succeed(FIRST, "trireme restart --yes " + THIRD);

        assertNotEquals(before, succeed(THIRD, pid));
        assertEquals("node-1=True node-2=True node-3=True", nodes());
    }

    @Test
    @Order(7)
    @Tag("package")
    void manualsRecoveryFromALostQuorumKeepsPodsSecretsAndCredentials() throws Exception {
        String survivor = "node-2";
        succeed(
                survivor,
                "kubectl create secret generic kept --from-literal=a=b && trireme kubeconfig >/tmp/old");
        String before = startPod(survivor, "on-survivor") + startPod(THIRD, "on-worker");
        Result needless = machines.type(survivor, "trireme recover --yes");
        assertTrue(needless.err().contains("the cluster has a quorum"), needless::describe);
        succeed(FIRST, "kill -9 $(cut -d' ' -f1 /run/trireme-server.pid /run/trireme-agent.pid)");
        await().atMost(TestNamespace.LIMIT)
                .until(() ->
                        machines.type(survivor, "trireme status")
                                .out()
                                .contains("    trireme recover\n"));

        var procedure =
                new Procedure(machines::type, "A lost quorum", Map.of())
                        .on("the survivor", survivor);

        assertEquals(
                "Yg==",
                succeed(
                        survivor,
                        "kubectl --kubeconfig=/tmp/old get secret kept -o jsonpath={.data.a}"));
        var _ = startPod(THIRD, "later-on-worker") + startPod(survivor, "later-on-survivor");
        assertEquals(before, container("on-survivor") + container("on-worker"));
        Result returned = machines.type(FIRST, "trireme server --config /etc/trireme/server.yaml");
        assertEquals(70, returned.exit(), returned::describe);
        procedure.on("each former server that returns", FIRST).requireFinished();
        assertEquals(List.of("node-1", "node-2"), voters());
        assertEquals("node-1=True node-2=True node-3=True", nodes());
    }

    @Test
    @Order(8)
    @Tag("package")
    void storeAndKeysThatLeaveHasSetAsideBecomeABackupThatRestores() throws Exception {
        new Procedure(
                        machines::type,
                        "A backup from a stopped server's data",
                        Map.of("TIME", "*", "FILE", "/tmp/left"))
                .on("the machine that has left", FIRST)
                .requireFinished();

        succeed(
                FIRST,
                "trireme backup verify /tmp/left --recovery-key /etc/trireme/left-*/pki/recovery.key");
    }

    /** Returns the id of its container. */
    private static String startPod(String node, String name) throws Exception {
        succeed(
                "node-2",
                """
                kubectl run %1$s --image=localhost/trireme/busybox:1 --overrides='{"spec":{"nodeName":"%2$s"}}' -- sleep 9999 &&
                kubectl wait --for=condition=Ready pod/%1$s --timeout=120s\
                """
                        .formatted(name, node));
        return container(name);
    }

    private static String container(String pod) throws Exception {
        return succeed(
                "node-2",
                "kubectl get pod "
                        + pod
                        + " -o 'jsonpath={.status.containerStatuses[0].containerID}'");
    }

    private static List<String> voters() throws IOException, InterruptedException {
        return JsonMapper.shared()
                .readTree(succeed(FIRST, "kubectl get --raw /trireme/v1/members"))
                .path("members")
                .valueStream()
                .filter(member -> !member.path("role").asString().equals("learner"))
                .map(member -> member.path("name").asString())
                .toList();
    }

    private static String nodes() throws IOException, InterruptedException {
        return succeed(
                FIRST,
                """
                kubectl get nodes -o jsonpath='{range .items[*]}{.metadata.name}=\
                {.status.conditions[?(@.type=="Ready")].status} {end}'\
                """);
    }

    private static String succeed(String machine, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(machine, commandLine).requireSuccess().out().strip();
    }
}
