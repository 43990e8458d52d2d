package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.machines.NamespaceThread;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * A machine on the nodes' network, outside the cluster, that connects to one address without end.
 */
final class OutsideClient implements AutoCloseable {
    private static final Path SCRIPT = Path.of("../deploy/examples/outside-client.sh");
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int CONNECT_MILLIS = 200;
    private static final int READ_MILLIS = 2000;

    /** A node's MAC address ends with its IP address, and node-1 has 172.30.0.101. */
    private static final Pattern MAC = Pattern.compile("lladdr 02:00:ac:1e:00:(..)");

    /** The traffic on a connection that succeeded. */
    @FunctionalInterface
    interface Exchange {
        Exchange CONNECT_ONLY = _ -> {};
        Exchange GET_HELLO =
                socket -> {
                    socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
                    if (!new String(socket.getInputStream().readAllBytes(), UTF_8)
                            .contains("hello")) {
                        throw new IOException("unexpected response");
                    }
                };

        void run(Socket socket) throws IOException;
    }

    private final RunningCommand machine;
    private final InetSocketAddress target;
    private final AtomicInteger successes = new AtomicInteger();
    private final AtomicLong longestGapNanos = new AtomicLong();
    private final Thread thread;
    private volatile long lastFailureNanos = System.nanoTime();

    private OutsideClient(RunningCommand machine, InetSocketAddress target, Exchange exchange) {
        this.machine = machine;
        this.target = target;
        this.thread =
                Thread.ofPlatform().name("outside-client").daemon().unstarted(() -> run(exchange));
    }

    static OutsideClient start(Path cluster, String address, int port, Exchange exchange)
            throws IOException, InterruptedException {
        RunningCommand machine =
                Programs.HOST.start(
                        SCRIPT.toString(),
                        cluster.toString(),
                        "sh",
                        "-c",
                        "echo up; exec sleep 3600");
        await().until(() -> machine.lines().equals(List.of("up")) || !machine.alive());
        if (!machine.alive()) {
            throw new IOException(
                    "outside-client.sh failed: " + machine.await(TestNamespace.LIMIT).err());
        }
        var client =
                new OutsideClient(
                        machine,
                        new InetSocketAddress(InetAddress.ofLiteral(address), port),
                        exchange);
        client.thread.start();
        return client;
    }

    private void run(Exchange exchange) {
        NamespaceThread.enter(Path.of("/proc/" + machine.pid() + "/ns/net"));
        long lastSuccess = System.nanoTime();
        while (machine.alive()) {
            try (var socket = new Socket()) {
                socket.setSoTimeout(READ_MILLIS);
                socket.connect(target, CONNECT_MILLIS);
                exchange.run(socket);
                long now = System.nanoTime();
                longestGapNanos.accumulateAndGet(now - lastSuccess, Math::max);
                lastSuccess = now;
                successes.incrementAndGet();
            } catch (IOException _) {
                // A failure shows as a longer gap between two successes.
                lastFailureNanos = System.nanoTime();
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** Waits for 20 more successes, and returns the longest gap in seconds since the last call. */
    double awaitServed() {
        int wanted = successes.get() + 20;
        await().until(() -> successes.get() >= wanted);
        return longestGapNanos.getAndSet(0) / 1e9;
    }

    /** The seconds from a moment of {@link System#nanoTime} to the last failure; 0 for none. */
    double lastFailureAfter(long nanos) {
        return Math.max(0, lastFailureNanos - nanos) / 1e9;
    }

    /** The node to which this machine's ARP cache points; empty text for none. */
    String holder() throws IOException, InterruptedException {
        var mac =
                MAC.matcher(
                        Programs.inNetworkOf(machine.pid())
                                .output("ip", "neighbor", "show", target.getHostString()));
        return mac.find() ? "node-" + (Integer.parseInt(mac.group(1), 16) - 100) : "";
    }

    /** Waits until the address is at another node. */
    void awaitMoveFrom(String node) {
        await().pollInterval(PAUSE).until(this::holder, now -> !now.isEmpty() && !now.equals(node));
    }

    /** Makes the next connection start with an ARP request. */
    void forgetHolder() throws IOException, InterruptedException {
        Programs.inNetworkOf(machine.pid()).output("ip", "neighbor", "flush", "dev", "eth0");
    }

    @Override
    public void close() {
        machine.close();
    }
}
