package io.trireme.deploy.balancer;

import io.trireme.config.HostPort;

import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** One API server as the balancer sees it. */
final class Backend {
    private final HostPort address;
    private final Set<Relay> connections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger load = new AtomicInteger();
    private volatile ReadinessProbe.Answer answer =
            new ReadinessProbe.Answer(Health.SILENT, "not probed yet");

    /** Since when another has been better, in nanoseconds; its prober's alone. */
    private OptionalLong outdoneSince = OptionalLong.empty();

    Backend(HostPort address) {
        this.address = address;
    }

    HostPort address() {
        return address;
    }

    Health health() {
        return answer.health();
    }

    /** Why it is not ready, empty when it is. */
    String reason() {
        return answer.reason();
    }

    int connectionCount() {
        return connections.size();
    }

    /** Connections with those that are being made, by which the next one is placed. */
    int load() {
        return load.get();
    }

    /** To be called before a connection is made; {@link #released} undoes it. */
    void reserved() {
        load.incrementAndGet();
    }

    void released() {
        load.decrementAndGet();
    }

    void joined(Relay connection) {
        connections.add(connection);
    }

    void left(Relay connection) {
        connections.remove(connection);
    }

    /**
     * Keeps what a probe found.
     *
     * @return whether its health is another than before
     */
    boolean answered(ReadinessProbe.Answer newest) {
        boolean news = newest.health() != answer.health();
        answer = newest;
        return news;
    }

    /**
     * Ends the connections whose clients lose no answer by it, so that they connect again and find
     * another backend: a server that hangs would hold them for ever. To be repeated as long as the
     * other is better, for those that still wait.
     *
     * @return how many there were
     */
    int sendClientsAway() {
        long now = System.nanoTime();
        outdoneSince = OptionalLong.of(outdoneSince.orElse(now));
        int count = 0;
        for (Relay connection : connections) {
            if (connection.mayEnd(now, health(), outdoneSince.getAsLong())) {
                connection.end();
                count++;
            }
        }
        return count;
    }

    /** No other is better, so clients may stay. */
    void keepClients() {
        outdoneSince = OptionalLong.empty();
    }

    void closeConnections() {
        connections.forEach(Relay::end);
    }
}
