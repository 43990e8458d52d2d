package io.trireme.node.dns;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Service;
import io.netty.buffer.Unpooled;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The cluster's names as the real dig sees them. In the tables, Z is {@code ns.svc.cluster.local}.
 */
final class ClusterZoneIT {
    private static LoopbackDns dns;

    @BeforeAll
    static void open() throws Exception {
        dns = new LoopbackDns("Cluster.Local.", Duration.ofSeconds(20));
        dns.putService(
                "web",
                "`clusterIP`:`10.96.0.5`,`clusterIPs`:[`10.96.0.5`,`fd00::5`],`ports`:[{`name`:`http`,`port`:80},{`name`:`dns`,`port`:53,`protocol`:`UDP`}]");
        dns.putService("db", "`clusterIP`:`None`");
        dns.addSlice(
                "db",
                """
                `ports`:[{`name`:`sql`,`port`:5432}],`endpoints`:[{`addresses`:[`10.1.0.1`],`hostname`:`db-0`},
                {`addresses`:[`10.1.0.2`],`conditions`:{`ready`:true}},
                {`addresses`:[`10.1.0.3`],`hostname`:`db-2`,`conditions`:{`ready`:false}}]\
                """);
        dns.addSlice(
                "db",
                "`ports`:[{`name`:`sql`,`port`:5432}],`endpoints`:[{`addresses`:[`10.1.0.1`],`hostname`:`db-0`}]");
        dns.putService("peers", "`clusterIP`:`None`,`publishNotReadyAddresses`:true");
        dns.addSlice(
                "peers",
                "`ports`:null,`endpoints`:[{`addresses`:[`fd01::3`],`conditions`:{`ready`:false}}]");
        dns.putService("empty", "`clusterIP`:`None`");
        dns.addSlice("empty", "`endpoints`:null");
        dns.addHeadless("large", 100);
        Map<String, String> aliases =
                Map.of(
                        "alias",
                        "web.ns.svc.cluster.local",
                        "outside",
                        "db.example.com.",
                        "loop",
                        "loop.ns.svc.cluster.local",
                        "dangling",
                        "none.ns.svc.cluster.local",
                        "literal",
                        "192.0.2.1",
                        "long",
                        "x".repeat(64) + ".example.com");
        for (var alias : aliases.entrySet()) {
            dns.putService(
                    alias.getKey(),
                    "`type`:`ExternalName`,`externalName`:`" + alias.getValue() + "`");
        }
    }

    @AfterAll
    static void close() {
        dns.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    web.Z A | NOERROR; A 10.96.0.5
                    web.Z A +tcp | NOERROR; A 10.96.0.5
                    web.Z AAAA | NOERROR; AAAA fd00::5
                    web.Z MX | NOERROR
                    web.Z ANY | NOERROR; A 10.96.0.5; AAAA fd00::5
                    _http._tcp.web.Z SRV | NOERROR; SRV 0 100 80 web.Z.
                    _http._tcp.web.Z A | NOERROR
                    _http._udp.web.Z SRV | NXDOMAIN
                    _udp.web.Z SRV | NOERROR
                    -x 10.96.0.5 | NOERROR; PTR web.Z.
                    -x fd00::5 | NOERROR; PTR web.Z.
                    db.Z A | NOERROR; A 10.1.0.1; A 10.1.0.2
                    db.Z AAAA | NOERROR
                    db-0.db.Z A | NOERROR; A 10.1.0.1
                    10-1-0-2.db.Z A | NOERROR; A 10.1.0.2
                    db-2.db.Z A | NXDOMAIN
                    _sql._tcp.db.Z SRV | NOERROR; SRV 0 50 5432 10-1-0-2.db.Z.; SRV 0 50 5432 db-0.db.Z.
                    -x 10.1.0.1 | NOERROR; PTR db-0.db.Z.
                    -x 10.1.0.3 | NXDOMAIN
                    peers.Z AAAA | NOERROR; AAAA fd01::3
                    peers.Z SRV | NOERROR; SRV 0 100 0 fd01--3.peers.Z.
                    empty.Z A | NXDOMAIN
                    none.Z A | NXDOMAIN
                    web.Z.Z A | NXDOMAIN
                    web\\.Z A | NXDOMAIN
                    Z A | NOERROR
                    other.svc.cluster.local A | NXDOMAIN
                    alias.Z A | NOERROR; A 10.96.0.5; CNAME web.Z.
                    outside.Z CNAME | NOERROR; CNAME db.example.com.
                    outside.Z A | SERVFAIL; CNAME db.example.com.
                    dangling.Z A | NXDOMAIN; CNAME none.Z.
                    literal.Z A | NOERROR; A 192.0.2.1
                    long.Z CNAME | SERVFAIL
                    10-2-3-4.ns.pod.cluster.local A | NOERROR; A 10.2.3.4
                    fd01--7.ns.pod.cluster.local AAAA | NOERROR; AAAA fd01::7
                    10-2-3.ns.pod.cluster.local A | NXDOMAIN
                    dns-version.cluster.local TXT | NOERROR; TXT "1.1.0"
                    cluster.local SOA | NOERROR; SOA ns.dns.cluster.local. hostmaster.cluster.local. 1 7200 1800 86400 5
                    cluster.local NS | NOERROR; NS ns.dns.cluster.local.
                    ns.dns.cluster.local A | NOERROR; A 10.96.0.10
                    example.com A | SERVFAIL
                    version.bind CH TXT | REFUSED
                    web.Z A +opcode=update | NOTIMP
                    web.Z A +edns=1 +noednsnegotiation | BADVERS
                    """)
    void answersAsSpecified(String query, String expected) throws InterruptedException {
        assertEquals(
                expected.replace("Z", "ns.svc.cluster.local"),
                dns.summary(query.replace("Z", "ns.svc.cluster.local")));
    }

    private static void assertHas(String output, String regex) {
        assertTrue(Pattern.compile(regex).matcher(output).find(), output);
    }

    @Test
    void kubeDnsIsThisServerUntilSuchAServiceExists() throws InterruptedException {
        String name = "kube-dns.kube-system.svc.cluster.local";
        assertEquals("NOERROR; A 10.96.0.10", dns.summary(name + " A"));
        assertEquals("NOERROR", dns.summary(name + " AAAA"));
        assertEquals("NOERROR", dns.summary("kube-system.svc.cluster.local A"));

        dns.node.server.add(
                FakeNode.parse(
                        Service.class,
                        "{`metadata`:{`namespace`:`kube-system`,`name`:`kube-dns`},`spec`:{`clusterIP`:`10.96.0.53`}}"));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> dns.summary(name + " A"), "NOERROR; A 10.96.0.53"::equals);
    }

    @Test
    void caseIsKeptAndAnswersAreAuthoritative() throws InterruptedException {
        String output = dns.dig("wEb.NS.svc.cluster.LOCAL A");

        assertHas(output, "wEb.NS.svc.cluster.LOCAL.\\s+5\\s+IN\\s+A\\s+10.96.0.5");
        assertHas(output, "flags: qr aa rd ra;");
        assertTrue(
                dns.count(
                                "coredns_dns_requests_total{family=\"1\",proto=\"udp\",server=\"dns://:53\",type=\"A\"")
                        > 0);
    }

    @Test
    void negativeAnswersCarryTheSoaAndSrvAnswersTheAddresses() throws InterruptedException {
        assertHas(
                dns.dig("+noall +authority none.cluster.local A"),
                "^cluster.local.\\s+5\\s+IN\\s+SOA");
        assertHas(
                dns.dig("+noall +additional _sql._tcp.db.ns.svc.cluster.local SRV"),
                "db-0.db.ns.svc.cluster.local.\\s+5\\s+IN\\s+A\\s+10.1.0.1");
    }

    @Test
    void headlessServiceLeavesOutSuspectedNodesButNotItsLastAddresses()
            throws InterruptedException {
        dns.putService("spread", "`clusterIP`:`None`");
        dns.addSlice(
                "spread",
                """
                `endpoints`:[{`addresses`:[`10.2.0.1`],`nodeName`:`a`,`hostname`:`first`},
                {`addresses`:[`fd02::1`],`nodeName`:`a`},{`addresses`:[`10.2.0.2`],`nodeName`:`b`}]\
                """);
        String name = "spread.ns.svc.cluster.local";
        assertEquals("NOERROR; A 10.2.0.1; A 10.2.0.2", dns.summary(name + " A"));

        dns.directory.avoidNodes(Set.of("a"));
        assertEquals("NOERROR; A 10.2.0.2", dns.summary(name + " A"));
        assertEquals("NOERROR; AAAA fd02::1", dns.summary(name + " AAAA"));
        assertEquals("NOERROR; A 10.2.0.1", dns.summary("first." + name + " A"));

        dns.directory.avoidNodes(Set.of("a", "b"));
        assertEquals("NOERROR; A 10.2.0.1; A 10.2.0.2", dns.summary(name + " A"));
    }

    @Test
    void changesShowInAnswersThatWereGivenBefore() throws InterruptedException {
        String query = "late.ns.svc.cluster.local A";
        assertEquals("NXDOMAIN", dns.summary(query));

        dns.putService("late", "`clusterIP`:`10.96.0.6`");
        await().until(() -> dns.summary(query).equals("NOERROR; A 10.96.0.6"));
        dns.putService("late", "`clusterIP`:`None`");
        await().until(() -> dns.summary(query).equals("NXDOMAIN"));
        dns.addSlice("late", "`endpoints`:[{`addresses`:[`10.1.0.9`]}]");
        await().until(() -> dns.summary(query).equals("NOERROR; A 10.1.0.9"));
    }

    @Test
    void everyAddressComesFirstSometimes() throws IOException {
        var first = new TreeSet<Byte>();
        try (var client = new UdpPeer()) {
            for (int id = 0; id < 50; id++) {
                client.send(LoopbackDns.query(id, "db.ns.svc.cluster.local."), dns.address);
                first.add(
                        client.receive()
                                .message()
                                .answer()
                                .records()
                                .getFirst()
                                .data()
                                .before()[3]);
            }
        }

        assertEquals("[1, 2]", first.toString());
    }

    @Test
    void aliasLoopFails() throws InterruptedException {
        assertHas(dns.summary("loop.ns.svc.cluster.local A"), "^SERVFAIL");
    }

    @Test
    void largeAnswerIsTruncatedOverUdpAndWholeOverTcp() throws InterruptedException {
        assertHas(
                dns.dig("+noedns +ignore large.ns.svc.cluster.local A"),
                "aa tc rd ra; QUERY: 1, ANSWER: 29,");
        assertHas(
                dns.dig("+bufsize=4096 +ignore large.ns.svc.cluster.local A"),
                "aa tc rd ra; QUERY: 1, ANSWER: 73,");
        assertHas(dns.dig("large.ns.svc.cluster.local A"), "aa rd ra; QUERY: 1, ANSWER: 100,");
    }

    @Test
    void malformedQueryGetsFormErrAndResponsesAreDropped() throws IOException {
        try (var client = new UdpPeer()) {
            client.send(new byte[5], dns.address);
            client.send(LoopbackDns.query(1, "a.").respond(Answer.EMPTY), dns.address);
            client.send(
                    HexFormat.of().parseHex("000201000001000000000000" + "c00c00010001"),
                    dns.address);

            var response = client.receivePacket();

            assertEquals(
                    "000281810000000000000000",
                    HexFormat.of().formatHex(response.getData(), 0, response.getLength()));
        }
    }

    @Test
    void tcpQueriesMayArriveTogetherAndInPieces() throws IOException {
        try (var socket = new Socket(dns.address.getAddress(), dns.address.getPort())) {
            socket.setSoTimeout(20_000);
            socket.setTcpNoDelay(true);
            var out = new DataOutputStream(socket.getOutputStream());
            for (int id = 1; id <= 2; id++) {
                byte[] query =
                        LoopbackDns.bytes(LoopbackDns.query(id, "web.ns.svc.cluster.local."));
                out.writeShort(query.length);
                out.write(query, 0, 7);
                out.write(query, 7, query.length - 7);
            }

            var in = new DataInputStream(socket.getInputStream());
            for (int id = 1; id <= 2; id++) {
                Message response =
                        MessageDecoder.decode(
                                        Unpooled.wrappedBuffer(
                                                in.readNBytes(in.readUnsignedShort())))
                                .orElseThrow();
                assertEquals(id, response.id());
                assertEquals(1, response.answer().records().size());
            }
        }
    }

    @Test
    void oneClientCannotTakeAllConnections() throws Exception {
        var sockets = new ArrayList<Socket>();
        try (var own = new LoopbackDns("cluster.local", Duration.ofSeconds(20))) {
            for (int i = 0; i < 10 * DnsListener.CONNECTIONS_PER_CLIENT_MAX; i++) {
                sockets.add(new Socket(own.address.getAddress(), own.address.getPort()));
            }

            // Shorter than the idle timeout, which would close it too.
            sockets.getLast().setSoTimeout(9_000);
            assertEquals(-1, sockets.getLast().getInputStream().read());
            assertEquals(
                    "NOERROR; TXT \"1.1.0\"",
                    own.summary("+tcp -b 127.0.0.2 dns-version.cluster.local TXT"));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void eightyClientsGetOnlyTheNodesConnectionsAndUdpStillWorks() throws Exception {
        var sockets = new ArrayList<SocketChannel>();
        try (var own = new LoopbackDns("cluster.local", Duration.ofSeconds(20))) {
            for (int i = 0; i < 10 * DnsListener.CONNECTIONS_MAX; i++) {
                var socket = SocketChannel.open();
                sockets.add(socket);
                socket.bind(new InetSocketAddress("127.0.1." + (1 + i % 80), 0))
                        .connect(own.address);
                if (!isServed(socket.socket())) {
                    sockets.removeLast().close();
                }
            }

            // On a slow machine, the idle timeout has closed some of them.
            int open = 0;
            for (SocketChannel socket : sockets) {
                socket.configureBlocking(false);
                open += socket.read(ByteBuffer.allocate(1)) == 0 ? 1 : 0;
            }
            assertTrue(
                    sockets.size() >= DnsListener.CONNECTIONS_MAX
                            && open <= DnsListener.CONNECTIONS_MAX,
                    sockets.size() + " were served, and " + open + " are open");
            assertEquals("NOERROR; TXT \"1.1.0\"", own.summary("dns-version.cluster.local TXT"));
        } finally {
            for (SocketChannel socket : sockets) {
                socket.close();
            }
        }
    }

    private static boolean isServed(Socket socket) throws IOException {
        byte[] query = LoopbackDns.bytes(LoopbackDns.query(1, "dns-version.cluster.local."));
        socket.setSoTimeout(60_000);
        try {
            socket.getOutputStream()
                    .write(
                            ByteBuffer.allocate(2 + query.length)
                                    .putShort((short) query.length)
                                    .put(query)
                                    .array());
            var in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(in.readUnsignedShort());
            return true;
        } catch (EOFException | SocketException _) {
            return false;
        }
    }

    @Test
    void queriesAboveAClientsRateAreDroppedAndCounted() throws Exception {
        int rate = QueryRates.PER_SECOND_MAX;
        try (var own = new LoopbackDns("cluster.local", Duration.ofSeconds(20))) {
            assertEquals(rate, own.countResponses("10.244.0.2", 10 * rate));
            assertEquals(1, own.countResponses("10.244.0.3", 1));
            assertEquals(9L * rate, own.count("trireme_dns_rate_limited_total"));
        }
    }
}
