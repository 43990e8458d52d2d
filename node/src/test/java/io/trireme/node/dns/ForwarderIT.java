package io.trireme.node.dns;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;

final class ForwarderIT {
    private static final Duration PATIENT = Duration.ofSeconds(20);

    private static Answer address(String name, int lastByte) {
        var data = ResourceRecord.Data.ofBytes(new byte[] {10, 0, 0, (byte) lastByte});
        return new Answer(
                DnsResponseCode.NOERROR,
                0,
                List.of(new ResourceRecord(name, DnsRecordType.A, DnsRecord.CLASS_IN, 300, data)),
                List.of(),
                List.of());
    }

    @Test
    void forwardsCachesFollowsAliasesAndFallsBackToTcp() throws Exception {
        try (var upstream = new LoopbackDns("example.com", PATIENT);
                var dns = new LoopbackDns("cluster.local", PATIENT)) {
            upstream.putService("db", "`clusterIP`:`192.0.2.1`");
            upstream.addHeadless("large", 100);
            dns.putService("alias", "`type`:`ExternalName`,`externalName`:`db.ns.svc.example.com`");
            dns.forwarder.useUpstreams(List.of(upstream.address));

            assertEquals(
                    "NOERROR; A 192.0.2.1; CNAME db.ns.svc.example.com.",
                    dns.summary("alias.ns.svc.cluster.local A"));
            assertEquals("NXDOMAIN", dns.summary("none.example.com A"));
            assertEquals("NOERROR; PTR db.ns.svc.example.com.", dns.summary("-x 192.0.2.1"));
            assertEquals(100, dns.dig("+short large.ns.svc.example.com A").lines().count());
            assertEquals("NXDOMAIN", dns.summary("none.cluster.local A"));
            // The TCP query of dig was answered from the cache.
            assertEquals(1, dns.count("coredns_cache_hits_total"));
            assertEquals(4, dns.count("coredns_forward_requests_total"));
        }
    }

    @Test
    void restrictedClientResolvesOnlyClusterNames() throws Exception {
        try (var upstream = new LoopbackDns("example.com", PATIENT);
                var dns = new LoopbackDns("cluster.local", PATIENT)) {
            upstream.putService("db", "`clusterIP`:`192.0.2.1`");
            dns.putService("web", "`clusterIP`:`10.96.0.5`");
            dns.putService("alias", "`type`:`ExternalName`,`externalName`:`db.ns.svc.example.com`");
            dns.forwarder.useUpstreams(List.of(upstream.address));

            dns.outsideNamesAllowed = false;

            assertEquals("NOERROR; A 10.96.0.5", dns.summary("web.ns.svc.cluster.local A"));
            assertEquals("NXDOMAIN", dns.summary("db.ns.svc.example.com A"));
            assertEquals(
                    "NXDOMAIN; CNAME db.ns.svc.example.com.",
                    dns.summary("alias.ns.svc.cluster.local A"));
            assertEquals(0, upstream.count("coredns_dns_requests_total"));
        }
    }

    @Test
    void equalQueriesShareOneAndMismatchedResponsesAreIgnored() throws Exception {
        try (var dns = new LoopbackDns("cluster.local", PATIENT);
                var upstream = new UdpPeer();
                var client = new UdpPeer()) {
            dns.forwarder.useUpstreams(List.of(upstream.address()));
            client.send(LoopbackDns.query(1, "a.example."), dns.address);
            client.send(LoopbackDns.query(2, "A.example."), dns.address);
            var asked = upstream.receive();
            int id = asked.message().id();

            upstream.send(
                    LoopbackDns.query(id ^ 1, "a.example.").respond(address("a.example.", 1)),
                    asked.sender());
            upstream.send(
                    LoopbackDns.query(id, "b.example.").respond(address("b.example.", 2)),
                    asked.sender());
            upstream.send(new byte[3], asked.sender());
            upstream.send(asked.message().respond(address("a.example.", 3)), asked.sender());

            for (String name : List.of("a.example.", "A.example.")) {
                ResourceRecord record = client.receive().message().answer().records().getFirst();
                assertEquals(name, record.name());
                assertArrayEquals(new byte[] {10, 0, 0, 3}, record.data().before());
            }
            assertEquals(1, dns.count("coredns_forward_requests_total"));
        }
    }

    @Test
    void failingServerIsSkippedFromThenOn() throws Exception {
        try (var failing = new LoopbackDns("other.com", PATIENT);
                var working = new LoopbackDns("example.com", PATIENT);
                var dns = new LoopbackDns("cluster.local", PATIENT)) {
            dns.forwarder.useUpstreams(List.of(failing.address, working.address));

            assertEquals("NXDOMAIN", dns.summary("a.example.com A"));
            assertEquals("NXDOMAIN", dns.summary("b.example.com A"));

            assertEquals(1, failing.count("coredns_dns_requests_total"));
        }
    }

    @Test
    void forwardingLoopEndsAtTheTimeout() throws Exception {
        try (var dns = new LoopbackDns("cluster.local", Duration.ofMillis(100))) {
            dns.forwarder.useUpstreams(List.of(dns.address));

            assertEquals("SERVFAIL", dns.summary("example.com A"));

            assertTrue(dns.count("coredns_forward_requests_total") <= 4);
        }
    }

    @Test
    void queriesHaveRandomIdsAndPortsAndAreBounded() throws Exception {
        try (var upstream = new UdpPeer();
                var client = new UdpPeer();
                var dns = new LoopbackDns("cluster.local", Duration.ofMinutes(5))) {
            dns.forwarder.useUpstreams(List.of(upstream.address()));
            var ids = new HashSet<Integer>();
            var senders = new HashSet<InetSocketAddress>();
            for (int i = 0; i < Forwarder.CLIENT_QUERIES_MAX; i++) {
                client.send(LoopbackDns.query(1, i + ".example."), dns.address);
                var asked = upstream.receive();
                ids.add(asked.message().id());
                senders.add(asked.sender());
            }

            assertEquals("SERVFAIL", dns.summary("one-more.example A"));
            assertEquals("NOERROR; TXT \"1.1.0\"", dns.summary("dns-version.cluster.local TXT"));
            assertEquals(Forwarder.CLIENT_QUERIES_MAX, senders.size());
            assertTrue(ids.size() > Forwarder.CLIENT_QUERIES_MAX / 2);
        }
    }

    @ParameterizedTest
    @CsvSource({"5120, 5120, 512", "20480, 1, 2049"})
    void busyClientLeavesQueriesForItsNeighbour(int queries, int names, int accepted)
            throws Exception {
        try (var upstream = new UdpPeer();
                var dns = new LoopbackDns("cluster.local", Duration.ofMinutes(5))) {
            dns.forwarder.useUpstreams(List.of(upstream.address()));

            assertEquals(
                    queries - accepted,
                    dns.countRejected(
                            "127.0.0.2",
                            IntStream.range(0, queries)
                                    .mapToObj(i -> i % names + ".example.")
                                    .toList()));
            assertEquals(
                    0, dns.countRejected("127.0.0.3", List.of("0.example.", "other.example.")));
        }
    }

    @ParameterizedTest
    @CsvSource({"512, false, 2048", "2048, true, 8193"})
    void fortyBusyClientsFillOnlyTheNodesLimitAndClusterNamesStillResolve(
            int queries, boolean equal, int accepted) throws Exception {
        try (var upstream = new UdpPeer();
                var dns = new LoopbackDns("cluster.local", Duration.ofMinutes(5))) {
            dns.forwarder.useUpstreams(List.of(upstream.address()));
            int rejected = 0;
            for (int client = 1; client <= 40; client++) {
                String domain = client + ".example.";
                rejected +=
                        dns.countRejected(
                                "127.0.1." + client,
                                IntStream.range(0, queries)
                                        .mapToObj(i -> equal ? "example." : i + "." + domain)
                                        .toList());
            }

            assertEquals(accepted, 40 * queries - rejected);
            assertEquals("NOERROR; TXT \"1.1.0\"", dns.summary("dns-version.cluster.local TXT"));
        }
    }
}
