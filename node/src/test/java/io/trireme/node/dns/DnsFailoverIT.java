package io.trireme.node.dns;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.node.linux.NetworkNamespace;
import io.trireme.node.linux.Nftables;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;

/**
 * Two nodes and a pod in network namespaces. The third node is ready but runs no DNS server, so it
 * must never be chosen.
 */
@Tag("root")
final class DnsFailoverIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String QUERY = "dig -r +short +tries=1 +time=10 web.ns.svc.cluster.local ";

    private static Process start(NetworkNamespace node, int number) throws IOException {
        Process process = node.startJava(DnsProcess.class, Integer.toString(number));
        assertTrue(process.inputReader(UTF_8).lines().anyMatch("opened"::equals));
        return process;
    }

    private static void letSync(Process process) throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
    }

    private static String dig(NetworkNamespace from, String options) throws InterruptedException {
        return from.commands()
                .execute(List.of((QUERY + options).split(" ", -1)), "", LIMIT)
                .stdout()
                .strip();
    }

    /** One query has the same source port each time, as from a client that keeps its socket. */
    private static void assertAnswers(String address, NetworkNamespace from)
            throws InterruptedException {
        assertEquals(address, dig(from, "@10.96.0.10"));
        assertEquals(address, dig(from, "@10.96.0.10 +tcp"));
        assertEquals(address, dig(from, "@10.96.0.10 -b 0.0.0.0#5300"));
    }

    private static void awaitFailoverRules(NetworkNamespace node) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(300))
                .until(() ->
                        node.run("nft", "list", "ruleset").contains("mod 1 map { 0 : 192.0.2.2 }"));
    }

    @Test
    void anotherNodeAnswersFromTheKillUntilTheRestartedAgentHasSynced() throws Exception {
        try (var node = NetworkNamespace.open();
                var peer = NetworkNamespace.open();
                var pod = NetworkNamespace.open()) {
            node.connect("eth0", peer, "eth0");
            node.connect("pod0", pod, "eth0");
            node.ip("address add 192.0.2.1/24 dev eth0\naddress add 10.244.1.1/24 dev pod0");
            node.run("sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward");
            peer.ip(
                    "address add 192.0.2.2/24 dev eth0\naddress add 192.0.2.3/24 dev eth0\nroute add 10.244.1.0/24 via 192.0.2.1");
            pod.ip("address add 10.244.1.2/24 dev eth0\nroute add default via 10.244.1.1");
            Process agent = start(node, 1);
            letSync(start(peer, 2));
            letSync(agent);
            awaitFailoverRules(node);
            node.run("nft", "flush", "ruleset"); // as a firewall does when it reloads
            awaitFailoverRules(node);
            node.ip("address delete 10.96.0.10/32 dev lo");
            await().atMost(LIMIT).until(() -> node.run("ip", "address").contains("10.96.0.10/32"));
            assertAnswers("10.96.1.1", pod);
            assertAnswers("10.96.1.1", node);
            assertEquals("10.96.1.2", dig(node, "@192.0.2.2 -p 10053"));
            assertFalse(dig(pod, "@192.0.2.2 -p 10053 +time=1").contains("10.96.1.2"));
            assertFalse(dig(pod, "@192.0.2.2 -p 10053 +tcp").contains("10.96.1.2"));

            agent.destroyForcibly().waitFor();

            assertTrue(dig(node, "@10.96.0.10 +tries=2").endsWith("10.96.1.2"));
            assertAnswers("10.96.1.2", pod);
            assertAnswers("10.96.1.2", node);

            Process restarted = start(node, 1);
            assertAnswers("10.96.1.2", pod);
            letSync(restarted);

            await().atMost(LIMIT).until(() -> dig(node, "@10.96.0.10").equals("10.96.1.1"));
            assertAnswers("10.96.1.1", pod);
            assertAnswers("10.96.1.1", node);
        }
    }

    @Test
    void takenPortAndDroppedQueriesAreFailures() throws Exception {
        try (var node = NetworkNamespace.open()) {
            Process agent = start(node, 1);
            try (var _ = node.call(() -> new DatagramSocket(53))) {
                letSync(agent);
                awaitOutput(agent, "cannot answer DNS: cannot listen on /10.96.0.10:53");
            }
            awaitOutput(agent, "HEALTHY");

            node.run(
                    "nft",
                    "flush ruleset; table ip firewall { chain input { type filter hook input priority 0; drop; }; }");

            awaitOutput(agent, "cannot answer DNS: no response from 10.96.0.10");
        }
    }

    private static void awaitOutput(Process process, String text) {
        await().atMost(LIMIT)
                .until(() ->
                        process.inputReader(UTF_8).lines().anyMatch(line -> line.contains(text)));
    }

    @Test
    void kernelAcceptsTheRulesForIpv6() throws Exception {
        var peers = List.of(InetAddress.ofLiteral("fd01::2"), InetAddress.ofLiteral("fd01::3"));
        try (var node = NetworkNamespace.open()) {
            new Nftables(node.commands())
                    .apply(
                            FailoverRules.script(
                                    InetAddress.ofLiteral("fd00::a"),
                                    InetAddress.ofLiteral("fd01::1"),
                                    peers));

            assertTrue(node.run("nft", "list", "table", "ip6", "trireme-dns").contains("fd01::3"));
            assertTrue(
                    FailoverRules.isLoaded(
                            new Nftables(node.commands()), InetAddress.ofLiteral("fd00::a")));
        }
    }
}
