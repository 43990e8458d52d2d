package io.trireme.config.admin;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.kubeconfig.Credentials.Snapshot;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

import javax.net.ssl.SSLContext;

/**
 * A transport that authenticates each call, and repeats it once with new credentials after a 401.
 */
public final class EndpointTransport implements ApiTransport {
    private static final String PROBE = "/trireme/v1/status";

    private final UnaryOperator<HttpTransportConfig> limits;

    /** An exec plugin may replace the certificate while calls still use the previous one. */
    private final Map<Key, HttpTransport> transports = new ConcurrentHashMap<>();

    private volatile Endpoint endpoint;

    private record Key(List<URI> servers, SSLContext tls) {}

    /**
     * @param limits sets the timeouts
     */
    public EndpointTransport(Endpoint endpoint, UnaryOperator<HttpTransportConfig> limits) {
        this.endpoint = endpoint;
        this.limits = limits;
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        Endpoint via = route(call);
        Snapshot credentials = via.authenticate();
        ApiResponse response =
                transport(via, credentials).call(withHeaders(call, via, credentials));
        if (response.status() == 401 && via.credentials().invalidate(credentials)) {
            credentials = via.authenticate();
            response = transport(via, credentials).call(withHeaders(call, via, credentials));
        }
        if (isMisdirected(via, response.status(), response.headers())) {
            bypassForwarding(call, via);
            return call(call);
        }
        return response;
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        Endpoint via = route(call);
        Snapshot credentials = via.authenticate();
        ApiStream response =
                transport(via, credentials).stream(withHeaders(call, via, credentials));
        if (response.status() == 401 && via.credentials().invalidate(credentials)) {
            response.close();
            credentials = via.authenticate();
            response = transport(via, credentials).stream(withHeaders(call, via, credentials));
        }
        if (isMisdirected(via, response.status(), response.headers())) {
            response.close();
            bypassForwarding(call, via);
            return stream(call);
        }
        return response;
    }

    /**
     * Tries a read that every release has first. A server of 0.3.0 ignores the header, and would
     * apply a write itself, or report a route as missing that the named server has.
     */
    private Endpoint route(ApiCall call) throws InterruptedException {
        if (endpoint.forwardTo().isPresent() && !call.pathAndQuery().equals(PROBE)) {
            var _ = call(ApiCall.get(PROBE));
        }
        return endpoint;
    }

    private static boolean isMisdirected(Endpoint via, int status, Map<String, String> headers) {
        return status < 300
                && via.forwardTo()
                        .filter(peer -> !peer.name().equals(headers.get(AdminClient.SERVER_HEADER)))
                        .isPresent();
    }

    /** Calls the named server at its own address from now on. Only a read may be repeated there. */
    private void bypassForwarding(ApiCall call, Endpoint via) {
        Endpoint.Peer peer = via.forwardTo().orElseThrow();
        endpoint = new Endpoint(List.of(peer.address()), via.credentials(), Optional.empty());
        if (!call.readOnly()) {
            throw ApiUnreachableException.outcomeUnknown(
                    "the server that received the request is too old to forward it to "
                            + peer.name(),
                    null);
        }
    }

    private HttpTransport transport(Endpoint via, Snapshot credentials) {
        return transports.computeIfAbsent(
                new Key(via.servers(), credentials.tls()),
                key ->
                        new HttpTransport(
                                limits.apply(HttpTransportConfig.of(key.servers(), key.tls()))));
    }

    private static ApiCall withHeaders(ApiCall call, Endpoint via, Snapshot credentials) {
        var headers = new TreeMap<>(call.headers());
        headers.putAll(credentials.headers());
        via.forwardTo().ifPresent(peer -> headers.put(AdminClient.SERVER_HEADER, peer.name()));
        return new ApiCall(call.method(), call.pathAndQuery(), headers, call.body());
    }

    @Override
    public void close() {
        transports.values().forEach(HttpTransport::close);
    }
}
