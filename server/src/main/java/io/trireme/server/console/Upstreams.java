package io.trireme.server.console;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.EndpointTransport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * The API servers that the proxy can use, and the one that it uses. It keeps a server until that
 * fails or has no quorum. Then it probes all at once, and takes the first that has a quorum.
 */
public final class Upstreams {
    static final String CLUSTER = "/trireme/v1/cluster";

    private static final Logger log = LoggerFactory.getLogger(Upstreams.class);
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(15);
    private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(30);

    /** The wait for a server with a quorum after one without has responded. */
    private static final Duration GRACE = Duration.ofMillis(300);

    /** The same wait while the page has a server, and so is not held up. */
    private static final Duration GRACE_IN_BACKGROUND = Duration.ofSeconds(2);

    private static final int LEARNED_MAX = 16;

    private final Endpoint access;
    private final List<URI> configured;
    private final boolean learns;
    private final ReentrantLock searching = new ReentrantLock();
    private volatile List<URI> learned = List.of();

    /** Null after a failure, until a search finds a server. */
    private volatile URI current;

    /** Probe results, worst first. */
    private enum Health {
        UNREACHABLE,
        ERROR,
        NO_QUORUM,
        QUORUM
    }

    /** The status is 0 without a response. */
    private record Probe(URI server, Health health, int status, String message) {}

    /**
     * @param others addresses besides that of {@code access}
     * @param learns whether to add the addresses that the cluster reports
     */
    public Upstreams(Endpoint access, List<URI> others, boolean learns) {
        this.access = access;
        this.configured = Stream.concat(access.servers().stream(), others.stream()).toList();
        this.learns = learns;
    }

    /** Parses an {@code https://HOST[:PORT]} address. */
    public static Optional<URI> findAddress(String text) {
        try {
            return Optional.of(new URI(text))
                    .filter(uri -> "https".equals(uri.getScheme()) && uri.getHost() != null)
                    .filter(uri -> uri.getUserInfo() == null && uri.getPort() <= 65_535);
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    /**
     * Finds the first server. Missing rights are no error: the page names them.
     *
     * @throws IOException if no server responds, accepts the credentials, or has the console's data
     */
    public void connect() throws IOException, InterruptedException {
        // Log in first, so that a failure is not taken for that of a server.
        var _ = access.credentials().current();
        Probe best;
        try {
            best = search(GRACE);
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage() + "; start the cluster, or name another server with --server",
                    e);
        }
        if (best.status() == 401) {
            throw new IOException(best.server() + " rejects the credentials");
        }
        if (best.status() == 404) {
            throw new IOException(best.server() + " is not a Trireme server that has the console");
        }
        current = best.server();
    }

    /** Returns the server to use, after a search if the last one failed. */
    URI current() throws IOException, InterruptedException {
        URI server = current;
        if (server != null) {
            return server;
        }
        searching.lockInterruptibly();
        try {
            server = current;
            if (server == null) {
                server = search(GRACE).server();
                current = server;
            }
            return server;
        } finally {
            searching.unlock();
        }
    }

    boolean isCurrent(URI server) {
        return server.equals(current);
    }

    void failed(URI server) {
        if (isCurrent(server)) {
            current = null;
        }
    }

    /** Reads a server's cluster document, and starts to look for a quorum if it has none. */
    void observe(byte[] document) {
        if (!hasQuorum(learnFrom(parse(document))) && !searching.isLocked()) {
            Thread.ofVirtual().name("console-search").start(this::moveToQuorum);
        }
    }

    private void moveToQuorum() {
        if (!searching.tryLock()) {
            return;
        }
        try {
            Probe best = search(GRACE_IN_BACKGROUND);
            if (best.health() == Health.QUORUM) {
                current = best.server();
            }
        } catch (IOException | InterruptedException e) {
            log.atDebug().setCause(e).log("no server with a quorum was found");
        } finally {
            searching.unlock();
        }
    }

    private Probe search(Duration grace) throws IOException, InterruptedException {
        var results = new LinkedBlockingQueue<Probe>();
        var probes = new ArrayList<Thread>();
        for (URI server :
                Stream.concat(configured.stream(), learned.stream()).distinct().toList()) {
            probes.add(
                    Thread.ofVirtual()
                            .name("console-probe")
                            .start(() -> results.add(probe(server))));
        }
        try {
            Probe best = results.take();
            for (int i = 1; i < probes.size() && best.health() != Health.QUORUM; i++) {
                Probe next =
                        best.health() == Health.UNREACHABLE
                                ? results.take()
                                : results.poll(grace.toMillis(), TimeUnit.MILLISECONDS);
                if (next == null) {
                    break;
                }
                best = next.health().compareTo(best.health()) > 0 ? next : best;
            }
            if (best.health() == Health.UNREACHABLE) {
                throw new IOException("no server responds: " + best.message());
            }
            return best;
        } finally {
            probes.forEach(Thread::interrupt);
        }
    }

    /** Always returns, because a search waits for its result. */
    private Probe probe(URI server) {
        try (var transport = transport(server, RESPONSE_LIMIT)) {
            var response = transport.call(ApiCall.get(CLUSTER));
            Health health = Health.ERROR;
            if (response.success()) {
                boolean quorum = hasQuorum(learnFrom(parse(response.body())));
                health = quorum ? Health.QUORUM : Health.NO_QUORUM;
            }
            return new Probe(server, health, response.status(), "");
        } catch (RuntimeException | InterruptedException e) {
            String message = e instanceof ApiUnreachableException ? e.getMessage() : e.toString();
            return new Probe(server, Health.UNREACHABLE, 0, message);
        }
    }

    private JsonNode learnFrom(JsonNode document) {
        if (learns && !document.path("servers").isEmpty()) {
            learned =
                    document.path("servers")
                            .valueStream()
                            .flatMap(one -> findAddress(one.path("apiUrl").asString("")).stream())
                            .limit(LEARNED_MAX)
                            .toList();
        }
        return document;
    }

    private static boolean hasQuorum(JsonNode document) {
        return document.path("quorum").path("available").asBoolean(false);
    }

    /** A response that is not JSON counts as one without a quorum, and the page reports it. */
    private static JsonNode parse(byte[] document) {
        try {
            return JSON.readTree(document);
        } catch (JacksonException _) {
            return JSON.missingNode();
        }
    }

    /** Each request gets a connection of its own, so none waits on that of a silent server. */
    ApiTransport transport(URI server, Duration idleLimit) {
        return new EndpointTransport(
                access.at(List.of(server)),
                config ->
                        new HttpTransport(
                                config.withLimits(CONNECT_LIMIT, RESPONSE_LIMIT, idleLimit)));
    }
}
