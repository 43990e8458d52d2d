package io.trireme.node.proxy;

import com.google.common.collect.Lists;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.Links;

import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The deletion of stale UDP conntrack entries. UDP has no close, so a client that keeps sending
 * would stay with a removed endpoint for ever. Reading a large conntrack table is slow, so this has
 * a thread of its own and does not delay rule updates. It also deletes the entries of TCP
 * handshakes with a dead node, and ends the connections to a silent API server.
 */
final class ConntrackCleaner {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final Pattern CLIENT = Pattern.compile("src=(\\S+) dst=\\S+ sport=(\\d+) ");

    /** The kernel limits the size of a socket filter. */
    private static final int SOCKETS_PER_FILTER = 200;

    private record Route(Frontend frontend, InetAddress endpoint) {}

    private final Commands commands;
    private final ProxyMetrics metrics;
    private final Map<Frontend, List<Backend>> pending = new ConcurrentHashMap<>();
    private final Set<InetAddress> lost = ConcurrentHashMap.newKeySet();
    private final Queue<Route> silent = new ConcurrentLinkedQueue<>();
    private final Semaphore wakeUp = new Semaphore(0);

    /** Used by the cleaner's thread only. */
    private final Map<Frontend, List<Backend>> batch = new HashMap<>();

    ConntrackCleaner(Commands commands, ProxyMetrics metrics) {
        this.commands = commands;
        this.metrics = metrics;
    }

    /** Schedules the deletion of flows to these frontends that lead to other backends. */
    void retainOnly(Map<Frontend, List<Backend>> backends) {
        if (!backends.isEmpty()) {
            pending.putAll(backends);
            wakeUp.release();
        }
    }

    /**
     * Schedules the deletion of the TCP connections to these endpoints that are still in SYN_SENT.
     * The client's next retransmission is then balanced again, and its connect call succeeds.
     */
    void redirectHandshakes(Set<InetAddress> endpoints) {
        if (lost.addAll(endpoints)) {
            wakeUp.release();
        }
    }

    /** Schedules the end of the TCP connections that lead through a frontend to these endpoints. */
    void endConnections(Frontend frontend, Set<InetAddress> endpoints) {
        for (InetAddress endpoint : endpoints) {
            silent.add(new Route(frontend, endpoint));
            wakeUp.release();
        }
    }

    /** The work of a {@link BackgroundLoop}. After a failure, the batch is tried again. */
    void run() throws InterruptedException {
        while (true) {
            wakeUp.drainPermits();
            pending.keySet().forEach(frontend -> batch.put(frontend, pending.remove(frontend)));
            for (IpFamily family : IpFamily.values()) {
                if (batch.keySet().stream().anyMatch(frontend -> frontend.family() == family)) {
                    clean(family, batch);
                }
            }
            batch.clear();
            deleteHandshakes();
            for (Route route = silent.poll(); route != null; route = silent.poll()) {
                end(route);
            }
            wakeUp.acquire();
        }
    }

    private void clean(IpFamily family, Map<Frontend, List<Backend>> backends)
            throws InterruptedException {
        long start = System.nanoTime();
        Links links =
                backends.keySet().stream().anyMatch(Frontend::isNodePort)
                        ? Links.read(commands)
                        : new Links(List.of());
        var dump =
                List.of(
                        "conntrack",
                        "--dump",
                        "--family",
                        "ipv" + family.version(),
                        "--proto",
                        "udp");
        List<UdpFlow> stale =
                commands.run(dump, "", TIMEOUT)
                        .lines()
                        .map(UdpFlow::parse)
                        .flatMap(Optional::stream)
                        .distinct()
                        .filter(flow -> flow.isStale(backends, links::isLocal))
                        .toList();
        long deleted = 0;
        for (UdpFlow flow : stale) {
            deleted += delete(flow);
        }
        metrics.conntrackCleaned(family, start, deleted);
    }

    /** A failure is not retried: the handshakes would have timed out by then. */
    private void deleteHandshakes() throws InterruptedException {
        Set<InetAddress> endpoints = Set.copyOf(lost);
        lost.removeAll(endpoints);
        for (IpFamily family : endpoints.stream().map(IpFamily::of).distinct().toList()) {
            // One dump spares a scan of the table for each endpoint that has no handshake.
            List<InetAddress> waitedFor =
                    commands.run(
                                    handshakes("--dump", "--family", "ipv" + family.version()),
                                    "",
                                    TIMEOUT)
                            .lines()
                            .flatMap(line -> UdpFlow.parse(line).stream())
                            .map(flow -> flow.backend().address())
                            .filter(endpoints::contains)
                            .distinct()
                            .toList();
            for (InetAddress endpoint : waitedFor) {
                var _ = delete(handshakes("--delete", "--reply-src", endpoint.getHostAddress()));
            }
        }
    }

    /**
     * Without its entry, a connection's next packet goes to another endpoint, which resets it. A
     * client that only reads sends none, so its socket is closed too, in whichever pod it is.
     */
    private void end(Route route) throws InterruptedException {
        InetAddress address = route.frontend().address().orElseThrow();
        List<String> clients =
                delete(
                                List.of(
                                        "conntrack",
                                        "--delete",
                                        "--proto",
                                        "tcp",
                                        "--orig-dst",
                                        address.getHostAddress(),
                                        "--reply-src",
                                        route.endpoint().getHostAddress()))
                        .stream()
                        .map(CLIENT::matcher)
                        .filter(Matcher::find)
                        .map(entry ->
                                "src "
                                        + new Backend(
                                                InetAddress.ofLiteral(entry.group(1)),
                                                Integer.parseInt(entry.group(2))))
                        .toList();
        for (List<String> some : Lists.partition(clients, SOCKETS_PER_FILTER)) {
            String filter =
                    "dst %s and ( %s )"
                            .formatted(
                                    new Backend(address, route.frontend().port()),
                                    String.join(" or ", some));
            commands.run("ss", "--kill", "--tcp", "--numeric", filter);
            commands.run(
                    "ip", "-all", "netns", "exec", "ss", "--kill", "--tcp", "--numeric", filter);
        }
    }

    private static List<String> handshakes(String command, String option, String value) {
        return List.of(
                "conntrack", command, "--proto", "tcp", "--state", "SYN_SENT", option, value);
    }

    private long delete(UdpFlow flow) throws InterruptedException {
        return delete(
                        List.of(
                                "conntrack",
                                "--delete",
                                "--proto",
                                "udp",
                                "--orig-dst",
                                flow.destination().getHostAddress(),
                                "--orig-port-dst",
                                Integer.toString(flow.port()),
                                "--reply-src",
                                flow.backend().address().getHostAddress(),
                                "--reply-port-src",
                                Integer.toString(flow.backend().port())))
                .size();
    }

    /** Returns the deleted entries. */
    private List<String> delete(List<String> argv) throws InterruptedException {
        Commands.Result result = commands.execute(argv, "", TIMEOUT);
        // conntrack exits with 1 if the entries have expired since they were listed.
        if (result.exitCode() != 0 && !result.stderr().contains(" 0 flow entries")) {
            throw Commands.failure(argv, result);
        }
        return result.stdout().lines().toList();
    }
}
