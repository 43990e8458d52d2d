package io.trireme.config.admin;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.kubeconfig.Credentials.Snapshot;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import javax.net.ssl.SSLContext;

/**
 * A transport that authenticates each call, and repeats it once with new credentials after a 401.
 */
public final class EndpointTransport implements ApiTransport {

    private final Function<HttpTransportConfig, HttpTransport> open;

    /** An exec plugin may replace the certificate while calls still use the previous one. */
    private final Map<SSLContext, HttpTransport> transports = new ConcurrentHashMap<>();

    private final Endpoint endpoint;

    /**
     * @param open creates a transport with the caller's timeouts
     */
    public EndpointTransport(Endpoint endpoint, Function<HttpTransportConfig, HttpTransport> open) {
        this.endpoint = endpoint;
        this.open = open;
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        Snapshot credentials = endpoint.authenticate();
        ApiResponse response = transport(credentials).call(withHeaders(call, credentials));
        if (response.status() == 401 && endpoint.credentials().invalidate(credentials)) {
            credentials = endpoint.authenticate();
            response = transport(credentials).call(withHeaders(call, credentials));
        }
        return response;
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        Snapshot credentials = endpoint.authenticate();
        ApiStream response = transport(credentials).stream(withHeaders(call, credentials));
        if (response.status() == 401 && endpoint.credentials().invalidate(credentials)) {
            response.close();
            credentials = endpoint.authenticate();
            response = transport(credentials).stream(withHeaders(call, credentials));
        }
        return response;
    }

    private HttpTransport transport(Snapshot credentials) {
        return transports.computeIfAbsent(
                credentials.tls(),
                tls -> open.apply(HttpTransportConfig.of(endpoint.servers(), tls)));
    }

    private ApiCall withHeaders(ApiCall call, Snapshot credentials) {
        var headers = new TreeMap<>(call.headers());
        headers.putAll(credentials.headers());
        endpoint.forwardTo().ifPresent(server -> headers.put(AdminClient.SERVER_HEADER, server));
        return new ApiCall(call.method(), call.pathAndQuery(), headers, call.body());
    }

    @Override
    public void close() {
        transports.values().forEach(HttpTransport::close);
    }
}
