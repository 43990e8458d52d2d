package io.trireme.chaostests.nodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** {@code trireme check} with a fault planted on one of two nodes. */
@Tag("chaos")
@Tag("root")
final class CheckFaultsIT {
    private static final String NODE = "node-2";

    private static RealNodes nodes;

    @BeforeAll
    static void up() throws Exception {
        // As on rented machines, whose addresses share no network.
        nodes = RealNodes.up(1, 2, "--set=allowed-destinations=10.244.0.0/16,kubelets");
    }

    @AfterAll
    static void down() throws IOException {
        if (nodes != null) {
            nodes.close();
        }
    }

    @AfterEach
    void nothingIsLeftAndTheNodeRecovers() {
        CheckIT.awaitCleanup(nodes);
        await().until(
                        () -> nodes.client().nodes().withName(NODE).require().getSpec().getTaints(),
                        List::isEmpty);
    }

    @Test
    void firewallThatDropsForwardedPackets() throws Exception {
        try (var _ = firewall("forward", "drop")) {
            assertFound("drops forwarded packets", "node-2 pod-to-pod");
        }
    }

    @Test
    void firewallThatForwardsOnlyPodsPackets() throws Exception {
        try (var _ = firewall("forward", "ip saddr 172.30.0.1-172.30.0.99 ct state new reject")) {
            assertFound("not from servers", "node-2 server-to-pod");
        }
    }

    /** Only the Service's address leads to the server, as if another server were open. */
    @Test
    void firewallThatKeepsPodsFromOneApiEndpoint() throws Exception {
        try (var _ = firewall("forward", "ct original ip daddr 172.30.0.11 tcp dport 6443 drop")) {
            assertFound("keeps pods from the API servers", "node-2 pod-to-server");
        }
    }

    @Test
    void blockedKubeletPort() throws Exception {
        try (var _ = firewall("input", "tcp dport 10250 drop")) {
            assertFound("cannot reach the kubelet's port", "node-2 logs", "node-2 exec");
        }
    }

    /** The switch port of the node drops large frames. Two nodes cannot tell whose port it is. */
    @Test
    void wrongMtu() throws Exception {
        String set = "ip link set veth" + nodes.cluster().process(NODE).pid() + " mtu ";
        try (var _ = plant(nodes.onGateway(), set + "1400", set + "1500")) {
            assertFound("MTU", "node-1 mtu", "node-2 mtu");
        }
    }

    @Test
    void missingCniPlugin() throws Exception {
        String plugin =
                "$(grep -o 'bin_dir = \"[^\"]*' /run/trireme/cluster/node-2/containerd.toml | cut -d'\"' -f2)/bridge";
        try (var _ =
                plant(nodes.on(NODE), "mount --bind /dev/null " + plugin, "umount " + plugin)) {
            assertFound("a CNI plugin is missing", "node-2 start");
        }
    }

    @Test
    void takenPort53() throws Exception {
        String listen =
                "$s = IO::Socket::INET->new(LocalAddr => '10.96.0.10:53', Proto => 'udp') or die $@; $| = 1; print qq(bound\\n); sleep";
        nodes.cluster().kill(NODE + "-agent");
        var network = Programs.inNetworkOf(nodes.cluster().process(NODE).pid());
        try (var other = network.start("perl", "-MIO::Socket::INET", "-e", listen)) {
            assertTrue(
                    other.awaitLine("bound"::equals, Duration.ofMinutes(1)).isPresent(),
                    "the test needs perl: apt-get install perl-base");
            nodes.cluster().restart();
            assertFound("taken port 53", "node-2 dns");
        }
        await().until(() -> network.output("ss", "-Hlun", "sport = :53").contains("10.96.0.10"));
    }

    @Test
    void agentsBuildMissingImages() throws Exception {
        for (var image : Map.of("node-1", "busybox", "node-2", "pause").entrySet()) {
            nodes.on(image.getKey())
                    .output(
                            "ctr",
                            "--namespace=k8s.io",
                            "images",
                            "remove",
                            "localhost/trireme/" + image.getValue() + ":1");
        }

        Result run = nodes.cluster().trireme("check", "--node=" + NODE).requireSuccess();

        // The cross-node checks pass only if the pods of the other node run too.
        assertEquals(
                List.of(NODE + " ok".repeat(15)),
                run.out()
                        .lines()
                        .filter(line -> line.startsWith("node-"))
                        .map(line -> line.replaceAll(" +", " "))
                        .toList());
    }

    @Test
    void ctrlCRemovesThePods() throws Exception {
        String trireme = TriremeScript.require().script().toString();
        // The blocked port keeps the command running. A background job inherits an ignored SIGINT.
        try (var _ = firewall("input", "tcp dport 10250 drop");
                var check =
                        Programs.HOST.start(
                                "env",
                                "--default-signal=INT",
                                trireme,
                                "check",
                                "--dir=" + nodes.cluster().folder())) {
            await().until(() ->
                    nodes.client()
                                    .pods()
                                    .inAnyNamespace()
                                    .withLabel("trireme.io/check")
                                    .list()
                                    .getItems()
                                    .size()
                            == 4);

            Programs.HOST.output("sh", "-c", "kill -INT " + check.pid());

            Result run = check.await(Duration.ofMinutes(1));
            assertEquals(130, run.exit(), run::describe);
            assertEquals("", run.out());
            CheckIT.awaitCleanup(nodes);
        }
    }

    private static AutoCloseable firewall(String hook, String rule) throws Exception {
        return plant(
                nodes.on(NODE),
                "nft 'table inet fault { chain rules { type filter hook %s priority 0; %s; }; }'"
                        .formatted(hook, rule),
                "nft delete table inet fault");
    }

    private static AutoCloseable plant(Programs where, String fault, String repair)
            throws Exception {
        where.output("sh", "-c", fault);
        return () -> where.output("sh", "-c", repair);
    }

    /** Every failure must have this cause. In time the agent may also report it in a condition. */
    private static void assertFound(String cause, String... failedChecks) throws Exception {
        Result run = nodes.cluster().trireme("check", "-o", "json");
        assertEquals(1, run.exit(), run::describe);
        var failed = new ArrayList<String>();
        for (JsonNode node : JsonMapper.shared().readTree(run.out()).path("nodes")) {
            for (JsonNode failure : node.path("failures")) {
                failed.add(node.path("name").asString() + " " + failure.path("check").asString());
                assertTrue(failure.path("cause").asString().contains(cause), run::describe);
            }
        }
        failed.remove(NODE + " conditions");
        assertEquals(List.of(failedChecks), failed, run::describe);
    }
}
