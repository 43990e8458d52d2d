package io.trireme.node.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.node.announce.TestLan;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.NetworkNamespace;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A pod, node or outside machine in a network namespace. It answers TCP and UDP on {@link #PORT}
 * with its name and the client address that it saw.
 */
public final class TestHost implements AutoCloseable {
    public static final int PORT = 8080;

    /** For an exchange that should succeed, on a busy machine too. */
    public static final Duration LONG = Duration.ofSeconds(20);

    /** For an exchange that may get no answer. */
    public static final Duration SHORT = Duration.ofMillis(300);

    private final String name;
    private final NetworkNamespace namespace;
    private final List<Closeable> sockets = new ArrayList<>();
    private List<String> addresses = List.of();

    /** The host that answered, and the client address that it saw. */
    public record Reply(String server, InetAddress client) {
        public Reply(TestHost server, String client) {
            this(server.name, InetAddress.ofLiteral(client));
        }

        static Reply parse(String text) {
            String[] words = text.strip().split(" ", 2);
            return new Reply(words[0], InetAddress.ofLiteral(words[1]));
        }
    }

    public TestHost(String name) throws Exception {
        this.name = name;
        this.namespace = NetworkNamespace.open();
        // Strict reverse path filtering drops every packet that takes an asymmetric route.
        sysctl("ipv4/conf/all/rp_filter", 1);
        sysctl("ipv4/ip_forward", 0);
        sysctl("ipv4/icmp_ratelimit", 0);
        sysctl("ipv6/conf/default/accept_dad", 0);
        sysctl("bridge/bridge-nf-call-iptables", 0);
        sysctl("bridge/bridge-nf-call-ip6tables", 0);
        ServerSocket tcp = namespace.call(() -> new ServerSocket(PORT));
        sockets.add(tcp);
        Thread.ofPlatform().name("tcp-" + name).daemon().start(() -> serve(tcp));
        serveUdp(new InetSocketAddress(PORT));
    }

    public String name() {
        return name;
    }

    public NetworkNamespace namespace() {
        return namespace;
    }

    public KernelMonitor monitor() {
        return new KernelMonitor(TestLan.sockets(this));
    }

    public String ipv4() {
        return addresses.getFirst();
    }

    public String ipv6() {
        return addresses.getLast();
    }

    public void setAddresses(List<String> addresses) {
        this.addresses = List.copyOf(addresses);
    }

    void sysctl(String setting, int value) throws Exception {
        namespace.call(() -> Files.writeString(Path.of("/proc/sys/net", setting), value + "\n"));
    }

    public Reply tcp(String address, int port) throws Exception {
        return tcp(address, port, LONG);
    }

    public Reply tcp(String address, int port, Duration timeout) throws Exception {
        try (Socket socket = connect(address, port, timeout)) {
            return exchange(socket, "");
        }
    }

    public Socket connect(String address, int port, Duration timeout) throws Exception {
        return namespace.call(() -> {
            var socket = new Socket();
            socket.setSoTimeout((int) LONG.toMillis());
            socket.connect(
                    new InetSocketAddress(InetAddress.ofLiteral(address), port),
                    (int) timeout.toMillis());
            return socket;
        });
    }

    /** Sends a line on an open connection, and reads the reply. */
    public static Reply exchange(Socket socket, String line) throws IOException {
        socket.getOutputStream().write((line + "\n").getBytes(UTF_8));
        return Reply.parse(
                new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                        .readLine());
    }

    /** A UDP socket with a fixed source port. It accepts replies from this destination only. */
    public DatagramSocket udpFlow(String address, int port) throws Exception {
        DatagramSocket socket = namespace.call(DatagramSocket::new);
        sockets.add(socket);
        socket.connect(InetAddress.ofLiteral(address), port);
        return socket;
    }

    public static Reply exchange(DatagramSocket flow, Duration timeout) throws IOException {
        flow.setSoTimeout((int) timeout.toMillis());
        flow.send(new DatagramPacket(new byte[1], 1));
        var reply = new DatagramPacket(new byte[200], 200);
        flow.receive(reply);
        return Reply.parse(new String(reply.getData(), 0, reply.getLength(), UTF_8));
    }

    public void serveUdp(InetSocketAddress address) throws Exception {
        DatagramSocket udp = namespace.call(() -> new DatagramSocket(address));
        sockets.add(udp);
        Thread.ofPlatform().name("udp-" + name).daemon().start(() -> serve(udp));
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
        namespace.close();
    }

    private void serve(ServerSocket server) {
        try {
            while (true) {
                Socket connection = server.accept();
                Thread.ofVirtual().name("tcp-" + name).start(() -> serve(connection));
            }
        } catch (IOException _) {
            // The host was closed.
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            var lines =
                    new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
            while (lines.readLine() != null) {
                connection.getOutputStream().write(reply(connection.getInetAddress()));
            }
        } catch (IOException _) {
            // The client sees the failure too, and its test reports it.
        }
    }

    private void serve(DatagramSocket socket) {
        try {
            while (true) {
                var request = new DatagramPacket(new byte[1], 1);
                socket.receive(request);
                byte[] reply = reply(request.getAddress());
                socket.send(new DatagramPacket(reply, reply.length, request.getSocketAddress()));
            }
        } catch (IOException _) {
            // The host was closed.
        }
    }

    private byte[] reply(InetAddress client) {
        return (name + " " + client.getHostAddress() + "\n").getBytes(UTF_8);
    }
}
