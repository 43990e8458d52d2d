package io.trireme.client;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.json.StatusReader;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Typed access to the Kubernetes API over any transport. Immutable, thread-safe and cheap to
 * create. It does not own the transport: the caller closes that.
 */
public final class ApiClient {
    private static final byte[] NO_BODY = {};

    private final ApiTransport transport;
    private final SortedMap<String, String> headers;

    public ApiClient(ApiTransport transport) {
        this(transport, new TreeMap<>(Map.of("user-agent", "trireme")));
    }

    private ApiClient(ApiTransport transport, SortedMap<String, String> headers) {
        this.transport = requireNonNull(transport, "transport");
        this.headers = Collections.unmodifiableSortedMap(headers);
    }

    /** Returns a client whose writes are rejected once the fence's term is over. */
    public ApiClient withFence(Fence fence) {
        return withHeader(Fence.HEADER, fence.headerValue());
    }

    /** Returns a client that acts as another user, which needs the verb {@code impersonate}. */
    public ApiClient impersonating(String user) {
        return withHeader("impersonate-user", user);
    }

    /** The fence that this client's writes carry. */
    public Optional<Fence> fence() {
        return Optional.ofNullable(headers.get(Fence.HEADER)).map(Fence::ofHeader);
    }

    /** The name that appears as field manager (up to the first slash) and in the server's logs. */
    public ApiClient withUserAgent(String userAgent) {
        return withHeader("user-agent", userAgent);
    }

    /**
     * Returns a client whose calls are counted in {@code rest_client_requests_total}.
     *
     * @param name the caller's name, such as a controller's
     */
    public ApiClient countedAs(String name, MetricRegistry metrics) {
        return through(next -> new CountedTransport(next, name, metrics));
    }

    /**
     * Returns a client whose calls pass through another transport first.
     *
     * @param first wraps this client's transport
     */
    public ApiClient through(UnaryOperator<ApiTransport> first) {
        return new ApiClient(first.apply(transport), headers);
    }

    private ApiClient withHeader(String name, String value) {
        var more = new TreeMap<>(headers);
        more.put(name, value);
        return new ApiClient(transport, more);
    }

    public <T extends HasMetadata> ResourceClient<T> resource(Class<T> type) {
        return resource(ResourceType.of(type));
    }

    public <T extends HasMetadata> ResourceClient<T> resource(ResourceType<T> type) {
        return new ResourceClient<>(this, type);
    }

    /**
     * Sends a call with this client's headers and returns the response, whatever its status. Use it
     * for untyped requests: discovery, health checks and kinds known only at run time.
     *
     * @throws ApiUnreachableException if no response arrives
     */
    public ApiResponse call(ApiCall call) throws InterruptedException {
        return transport.call(withHeaders(call));
    }

    /** Like {@link #call}, for a response that is streamed as lines. */
    public ApiStream stream(ApiCall call) throws InterruptedException {
        return transport.stream(withHeaders(call));
    }

    /**
     * Sends JSON and returns the body of a successful response; an error status becomes an
     * exception.
     */
    byte[] send(String method, String pathAndQuery, String contentType, byte[] body)
            throws InterruptedException {
        var callHeaders = new TreeMap<>(Map.of("accept", "application/json"));
        if (body.length > 0) {
            callHeaders.put("content-type", contentType);
        }
        return send(new ApiCall(method, pathAndQuery, callHeaders, body));
    }

    /**
     * Like {@link #call}, but returns the body of a successful response.
     *
     * @throws ApiClientException for any other response
     */
    public byte[] send(ApiCall call) throws InterruptedException {
        var response = call(call);
        if (!response.success()) {
            throw new ApiClientException(
                    StatusReader.read(response.status(), response.headers(), response.body()));
        }
        return response.body();
    }

    byte[] send(String method, String pathAndQuery) throws InterruptedException {
        return send(method, pathAndQuery, "application/json", NO_BODY);
    }

    byte[] send(String method, String pathAndQuery, Object body) throws InterruptedException {
        return send(method, pathAndQuery, "application/json", ObjectCodec.write(body));
    }

    private ApiCall withHeaders(ApiCall call) {
        var all = new TreeMap<>(headers);
        all.putAll(call.headers());
        return new ApiCall(call.method(), call.pathAndQuery(), all, call.body());
    }
}
