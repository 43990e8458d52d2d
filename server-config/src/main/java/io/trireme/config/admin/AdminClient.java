package io.trireme.config.admin;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.config.admin.ServerDiscovery.Server;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * The client with which commands and runners call a cluster.
 *
 * <p>The methods that throw {@link IOException} are for one thread. After a failure they find the
 * addresses and the credentials again, since an operation may have changed them. Several threads
 * may share the methods of {@link ApiTransport}.
 */
public final class AdminClient implements ApiTransport {
    /** In a request, the server that must handle it. In a response, the one that did. */
    public static final String SERVER_HEADER = "trireme-server";

    public static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(150);

    private final Connector connector;
    private final ServerDiscovery discovery;
    private final Duration timeout;
    private final Map<String, AdminClient> byServer = new ConcurrentHashMap<>();
    private final ReentrantLock connecting = new ReentrantLock();
    private final AtomicReference<ApiTransport> transport = new AtomicReference<>();
    private volatile List<Server> known = List.of();
    private int connections;

    /** Finds the addresses, and reads the credentials. */
    public interface Connector {
        Endpoint find() throws IOException, InterruptedException;
    }

    public AdminClient(Connector connector) {
        this(connector, List::of, TIMEOUT);
    }

    public AdminClient(Endpoint endpoint, Duration timeout) {
        this(() -> endpoint, List::of, timeout);
    }

    /**
     * @param discovery finds the servers for {@link #on}
     * @param timeout for each response
     */
    public AdminClient(Connector connector, ServerDiscovery discovery, Duration timeout) {
        this.connector = connector;
        this.discovery = discovery;
        this.timeout = timeout;
    }

    /** Lists the servers, also those that are down. It needs no quorum. */
    public List<Server> servers() throws IOException, InterruptedException {
        known = discovery.servers();
        return known;
    }

    /** A client of one server's routes under {@code /trireme/}. It is closed with this client. */
    public AdminClient on(String server) {
        return byServer.computeIfAbsent(
                server, name -> new AdminClient(() -> endpointOf(name), discovery, timeout));
    }

    private Endpoint endpointOf(String name) throws IOException, InterruptedException {
        Predicate<Server> named = server -> server.name().equals(name);
        List<Server> servers = known.stream().anyMatch(named) ? known : servers();
        return servers.stream()
                .filter(named)
                .findAny()
                .orElseThrow(() -> new IOException("the cluster has no server " + name))
                .endpoint();
    }

    /** Typed access to Kubernetes objects. */
    public ApiClient api() {
        return new ApiClient(this);
    }

    public <T> T get(String target, Class<T> type) throws IOException, InterruptedException {
        return send(ApiCall.get(target), type);
    }

    public <T> T post(String target, Object body, Class<T> type)
            throws IOException, InterruptedException {
        return send(jsonPost(target, body), type);
    }

    public static ApiCall emptyPost(String target) {
        return new ApiCall("POST", target, new TreeMap<>(), new byte[0]);
    }

    public static ApiCall jsonPost(String target, Object body) {
        var headers =
                new TreeMap<>(
                        Map.of("accept", "application/json", "content-type", "application/json"));
        return new ApiCall("POST", target, headers, JsonMapper.shared().writeValueAsBytes(body));
    }

    private static <T> T read(ApiResponse response, Class<T> type) throws IOException {
        try {
            return JsonMapper.shared().readValue(response.body(), type);
        } catch (JacksonException e) {
            throw new IOException(
                    "the server's response cannot be read: " + e.getOriginalMessage(), e);
        }
    }

    public <T> T send(ApiCall call, Class<T> type) throws IOException, InterruptedException {
        return read(send(call), type);
    }

    /**
     * Returns a successful response.
     *
     * @throws ErrorResponseException for any other response
     */
    public ApiResponse send(ApiCall call) throws IOException, InterruptedException {
        try {
            ApiResponse response = call(call);
            if (response.success()) {
                return response;
            }
            throw failed(
                    ErrorResponseException.of(
                            response.status(), response.headers(), response.body()));
        } catch (ApiUnreachableException e) {
            throw failed(new IOException(e.getMessage(), e));
        }
    }

    /** Like {@link #send}, for a response that is streamed as lines. */
    public ApiStream open(ApiCall call) throws IOException, InterruptedException {
        try {
            ApiStream response = stream(call);
            if (response.status() < 300) {
                return response;
            }
            try (response) {
                throw failed(
                        ErrorResponseException.of(
                                response.status(),
                                response.headers(),
                                response.nextLine().orElse(new byte[0])));
            }
        } catch (ApiUnreachableException e) {
            throw failed(new IOException(e.getMessage(), e));
        }
    }

    private IOException failed(IOException failure) {
        if (!(failure instanceof ClientErrorException)) {
            reconnect();
        }
        return failure;
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        return transport().call(call);
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        return transport().stream(call);
    }

    private ApiTransport transport() throws InterruptedException {
        connecting.lockInterruptibly();
        try {
            ApiTransport current = transport.get();
            if (current == null) {
                current = connect(connector.find());
                transport.set(current);
            }
            return current;
        } catch (IOException e) {
            throw ApiUnreachableException.withoutEffect(e.getMessage(), e);
        } finally {
            connecting.unlock();
        }
    }

    /** Each new transport begins with the next server, because the last one may fail again. */
    private ApiTransport connect(Endpoint endpoint) {
        var servers = new ArrayList<>(endpoint.servers());
        Collections.rotate(servers, -connections++);
        // Give up a connection early if there is another server to try, or the timeout is long.
        Duration connect =
                servers.size() > 1 || timeout.toMinutes() > 0 ? timeout.dividedBy(4) : timeout;
        Duration idle = Collections.max(List.of(timeout, IDLE_TIMEOUT));
        // Stay with a server that responds, however slowly: the next one may have no quorum.
        return new EndpointTransport(
                endpoint.at(servers),
                config -> new HttpTransport(config.withLimits(connect, timeout, idle), timeout));
    }

    /** Has the next call find the addresses and read the credentials again. */
    public void reconnect() {
        Optional.ofNullable(transport.getAndSet(null)).ifPresent(ApiTransport::close);
    }

    @Override
    public void close() {
        reconnect();
        byServer.values().forEach(AdminClient::close);
    }
}
