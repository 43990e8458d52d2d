package io.trireme.store.ratis.monitor;

import io.trireme.store.health.HealthMessage;
import io.trireme.store.health.HealthModel;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerClient;
import io.trireme.store.ratis.transport.PeerTls;
import io.trireme.store.watch.HealthFeed;

import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.util.JavaUtils;

import java.io.IOException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

import javax.net.ssl.SSLException;

/**
 * Exchanges health reports with the other members, one probe at a time for each. Probes have their
 * own connections, because a call that times out closes the idle connections of its pool.
 */
final class PeerProbes implements AutoCloseable {
    private static final Duration PROBE_LIMIT = Duration.ofSeconds(2);

    /** Connections are replaced, to find a peer that accepts no new ones. */
    private static final Duration CONNECTION_AGE_MAX = Duration.ofSeconds(15);

    /** The same while another member cannot reach that peer. */
    private static final Duration SUSPECT_CONNECTION_AGE_MAX = Duration.ofSeconds(2);

    private final StoreConfig config;
    private final PeerClient client;
    private final HealthFeed feed;
    private final PeerContacts contacts;
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();

    /** By address; used by the monitor's thread alone. */
    private final Map<String, Long> connectedNanos = new HashMap<>();

    /** Guarded by itself. */
    private final HealthModel model;

    private volatile long probedNanos = System.nanoTime();

    /**
     * @param onContactChange runs when a peer begins or ceases to respond
     */
    PeerProbes(
            StoreConfig config,
            PeerTls tls,
            HealthModel model,
            HealthFeed feed,
            Runnable onContactChange) {
        this.feed = feed;
        this.contacts = new PeerContacts(onContactChange);
        this.config = config;
        this.client = new PeerClient(tls, config);
        this.model = model;
    }

    void probe(String peer, String address) {
        probedNanos = System.nanoTime();
        if (!inFlight.add(peer)) {
            return;
        }
        Duration ageMax;
        synchronized (model) {
            model.probeSent(peer);
            ageMax =
                    model.othersCannotReach(peer) ? SUSPECT_CONNECTION_AGE_MAX : CONNECTION_AGE_MAX;
        }
        long start = System.nanoTime();
        if (start - connectedNanos.computeIfAbsent(address, _ -> start) > ageMax.toNanos()) {
            connectedNanos.put(address, start);
            client.closeIdle(address);
        }
        var _ =
                client.begin(address, Calls.HEALTH, message(), PROBE_LIMIT)
                        .whenComplete(
                                (response, failure) -> finished(peer, start, response, failure));
    }

    private void finished(String peer, long start, HealthMessage response, Throwable failure) {
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        Throwable cause = failure == null ? null : JavaUtils.unwrapCompletionException(failure);
        boolean responded = cause == null && response.sender().equals(peer);
        synchronized (model) {
            if (responded) {
                feed.responded(peer);
                model.probeSucceeded(peer, millis);
                model.received(peer, response.reports());
            } else {
                model.probeFailed(peer, !isSilence(cause));
            }
        }
        if (responded) {
            contacts.responded(peer);
        } else {
            contacts.failed(
                    peer,
                    cause == null ? response.sender() + " responds" : cause.toString(),
                    start);
        }
        inFlight.remove(peer);
    }

    private static boolean isSilence(Throwable cause) {
        return cause instanceof TimeoutException
                || cause instanceof TimeoutIOException
                || cause instanceof SocketTimeoutException
                || cause instanceof NoRouteToHostException
                || cause instanceof SSLException
                || (cause instanceof SocketException
                        && String.valueOf(cause.getMessage()).contains("unreachable"));
    }

    HealthMessage respond(HealthMessage request) throws IOException {
        if (!request.cluster().equals(config.clusterId())) {
            throw new IOException(config.self() + " is a member of another cluster");
        }
        synchronized (model) {
            model.received(request.sender(), request.reports());
        }
        return message();
    }

    /** Without reports if the monitor has stopped, because they no longer age then. */
    private HealthMessage message() {
        boolean current = System.nanoTime() - probedNanos < PROBE_LIMIT.toNanos();
        synchronized (model) {
            return new HealthMessage(
                    config.clusterId(), config.self(), current ? model.reports() : List.of());
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
