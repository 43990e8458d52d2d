package io.trireme.operations.status;

import static io.trireme.operations.status.ServerStatus.unreachable;

import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ErrorResponseException;
import io.trireme.config.admin.ServerDiscovery;
import io.trireme.config.admin.ServerDiscovery.Server;
import io.trireme.operations.status.ServerStatus.State;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * Asks every server of a cluster for its status, all at once; a server that does not answer is told
 * apart from a process that is not there.
 */
public final class StatusReader implements AutoCloseable {
    /** More than a server needs: this process has just started, on a machine that may be busy. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final AdminClient client;
    private final Duration timeout;

    private StatusReader(ServerDiscovery servers, Duration timeout) {
        this.client = client(servers, timeout);
        this.timeout = timeout;
    }

    public static StatusReader of(ServerDiscovery servers, Duration timeout) {
        return new StatusReader(servers, timeout);
    }

    /** A client that tries the address of every server, the ready ones first. */
    public static AdminClient client(ServerDiscovery servers, Duration timeout) {
        return new AdminClient(
                () -> {
                    List<Server> all = servers.servers();
                    try (var reader = of(() -> all, Comparators.min(timeout, TIMEOUT))) {
                        return all.getFirst().endpoint().at(reader.readApis());
                    }
                },
                servers,
                timeout);
    }

    public ClusterStatus read() throws IOException, InterruptedException {
        return read(client.servers(), Map.of());
    }

    /**
     * @param known by name, the servers that are not asked again
     */
    private ClusterStatus read(List<Server> all, Map<String, ServerStatus> known)
            throws IOException, InterruptedException {
        var reads = new ArrayList<Callable<ServerStatus>>();
        for (Server server : all) {
            reads.add(() ->
                    known.containsKey(server.name()) ? known.get(server.name()) : read(server));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var servers = new ArrayList<ServerStatus>();
            for (var future : threads.invokeAll(reads)) {
                servers.add(future.get());
            }
            return ClusterStatus.of(servers);
        } catch (ExecutionException e) {
            throw new IOException("cannot read the status: " + e.getCause().getMessage(), e);
        }
    }

    /**
     * An election may have ended during the wait for a silent server, so the others are asked
     * again.
     */
    private ClusterStatus readCurrent() throws IOException, InterruptedException {
        List<Server> servers = client.servers();
        ClusterStatus status = read(servers, Map.of());
        Map<String, ServerStatus> silent =
                status.servers().stream()
                        .filter(server -> server.state() == State.UNKNOWN)
                        .collect(Collectors.toMap(ServerStatus::name, server -> server));
        return silent.isEmpty() || status.raftLeader().isPresent() ? status : read(servers, silent);
    }

    /** The URLs of all servers, the ready ones first. */
    public List<URI> readApis() throws IOException, InterruptedException {
        return read().servers().stream()
                .sorted(Comparator.comparing(server -> !server.ready()))
                .map(server -> URI.create("https://" + server.apiAddress()))
                .toList();
    }

    /** Like {@link #read()}, with the verdict of the best informed server that gives one. */
    public ClusterStatus readWithVerdict() throws IOException, InterruptedException {
        ClusterStatus status = readCurrent();
        for (ServerStatus server : status.bestInformedFirst()) {
            try {
                return new ClusterStatus(
                        status.servers(), get(server, ClusterRoutes.CLUSTER, JsonNode.class), "");
            } catch (IOException e) {
                status = new ClusterStatus(status.servers(), status.cluster(), e.getMessage());
            }
        }
        return status;
    }

    private ServerStatus read(Server server) throws InterruptedException {
        if (!server.down().isEmpty()) {
            return unreachable(server, State.DOWN, server.down());
        }
        try {
            JsonNode answer = client.on(server.name()).get(StatusRoutes.STATUS, JsonNode.class);
            String name = answer.required("name").asString();
            return name.equals(server.name())
                    ? ServerStatus.parse(server, answer)
                    : unreachable(
                            server,
                            State.UNKNOWN,
                            "API address unknown: " + name + " responds at that address");
        } catch (IOException e) {
            return isRefused(server, e)
                    ? unreachable(server, State.DOWN, ClusterFacts.REFUSED)
                    : unreachable(server, State.UNKNOWN, explain(e));
        } catch (JacksonException e) {
            return unreachable(server, State.UNKNOWN, e.getMessage());
        }
    }

    /** Has the Raft leader raise the cluster version, and returns that. */
    public int finishUpgrade(ServerStatus leader) throws IOException, InterruptedException {
        try {
            return client.on(leader.name())
                    .post(StatusRoutes.UPGRADE, Map.of(), JsonNode.class)
                    .required("clusterVersion")
                    .asInt();
        } catch (IOException e) {
            boolean unknown =
                    e.getCause() instanceof ApiUnreachableException cause && cause.outcomeUnknown();
            throw new IOException(
                    leader.name()
                            + ": "
                            + explain(e)
                            + (unknown
                                    ? "; whether the version was raised is unknown, see trireme status"
                                    : ""),
                    e);
        }
    }

    /** Reads from one server, whose name an error begins with. */
    public <T> T get(ServerStatus server, String path, Class<T> type)
            throws IOException, InterruptedException {
        return call(server, ApiCall.get(path), type);
    }

    private <T> T call(ServerStatus server, ApiCall call, Class<T> type)
            throws IOException, InterruptedException {
        try {
            return client.on(server.name()).send(call, type);
        } catch (IOException e) {
            throw new IOException(server.name() + ": " + explain(e), e);
        }
    }

    /** Whether the server's own port refuses connections, and not that of a balancer before it. */
    private static boolean isRefused(Server server, IOException failure) {
        if (server.endpoint().forwardTo().isPresent()) {
            return failure instanceof ErrorResponseException response
                    && response.reason().equals(ErrorResponseException.CONNECTION_REFUSED);
        }
        Throwable root = Throwables.getRootCause(failure);
        // The JDK retries a refused connection on its closed channel, and reports that instead.
        return hasCause(failure, ConnectException.class)
                && (root instanceof ClosedChannelException
                        || String.valueOf(root.getMessage()).contains("refused"));
    }

    private String explain(IOException failure) {
        if (!(failure.getCause() instanceof ApiUnreachableException)) {
            return failure.getMessage();
        }
        if (hasCause(failure, HttpTimeoutException.class)) {
            return "no response within %d ms".formatted(timeout.toMillis());
        }
        Throwable root = Throwables.getRootCause(failure);
        if (root instanceof CertificateNotYetValidException
                || root instanceof CertificateExpiredException) {
            return "its certificate is not valid by this machine's clock (%s); compare the clocks, and run `trireme certificates status` there"
                    .formatted(root.getMessage());
        }
        return "no response: " + Objects.toString(root.getMessage(), "cannot connect");
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        return Throwables.getCausalChain(failure).stream().anyMatch(type::isInstance);
    }

    @Override
    public void close() {
        client.close();
    }
}
