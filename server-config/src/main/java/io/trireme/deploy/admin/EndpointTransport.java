package io.trireme.deploy.admin;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.kubeconfig.Credentials.Snapshot;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

import javax.net.ssl.SSLContext;

/**
 * A transport that authenticates each call, and repeats it once with new credentials after a 401.
 */
public final class EndpointTransport implements ApiTransport {
    private final Endpoint endpoint;
    private final UnaryOperator<HttpTransportConfig> limits;

    /** An exec plugin may replace the certificate while calls still use the previous one. */
    private final Map<SSLContext, HttpTransport> transports = new ConcurrentHashMap<>();

    /**
     * @param limits sets the timeouts
     */
    public EndpointTransport(Endpoint endpoint, UnaryOperator<HttpTransportConfig> limits) {
        this.endpoint = endpoint;
        this.limits = limits;
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        requireForwardingBefore(call);
        for (boolean first = true; ; first = false) {
            Snapshot credentials = endpoint.authenticate();
            ApiResponse response = transport(credentials).call(withHeaders(call, credentials));
            if (isMisdirected(response.status(), response.headers())) {
                throw misdirected(call);
            }
            if (!(first
                    && response.status() == 401
                    && endpoint.credentials().invalidate(credentials))) {
                return response;
            }
        }
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        requireForwardingBefore(call);
        for (boolean first = true; ; first = false) {
            Snapshot credentials = endpoint.authenticate();
            ApiStream response = transport(credentials).stream(withHeaders(call, credentials));
            if (isMisdirected(response.status(), response.headers())) {
                response.close();
                throw misdirected(call);
            }
            if (!(first
                    && response.status() == 401
                    && endpoint.credentials().invalidate(credentials))) {
                return response;
            }
            response.close();
        }
    }

    /**
     * Tries a read first: a server of 0.3.0 ignores the header, and would apply the write itself.
     */
    private void requireForwardingBefore(ApiCall call) throws InterruptedException {
        if (endpoint.forwardTo().isPresent() && !call.readOnly()) {
            var _ = call(ApiCall.get("/trireme/v1/status"));
        }
    }

    private boolean isMisdirected(int status, Map<String, String> headers) {
        return status < 300
                && endpoint.forwardTo()
                        .filter(name -> !name.equals(headers.get(AdminClient.SERVER_HEADER)))
                        .isPresent();
    }

    private ApiUnreachableException misdirected(ApiCall call) {
        String message =
                "the server that received the request is too old to forward it to "
                        + endpoint.forwardTo().orElseThrow();
        return call.readOnly()
                ? ApiUnreachableException.withoutEffect(message, null)
                : ApiUnreachableException.outcomeUnknown(message, null);
    }

    private HttpTransport transport(Snapshot credentials) {
        return transports.computeIfAbsent(
                credentials.tls(),
                tls ->
                        new HttpTransport(
                                limits.apply(HttpTransportConfig.of(endpoint.servers(), tls))));
    }

    private ApiCall withHeaders(ApiCall call, Snapshot credentials) {
        var headers = new TreeMap<>(call.headers());
        headers.putAll(credentials.headers());
        endpoint.forwardTo().ifPresent(name -> headers.put(AdminClient.SERVER_HEADER, name));
        return new ApiCall(call.method(), call.pathAndQuery(), headers, call.body());
    }

    @Override
    public void close() {
        transports.values().forEach(HttpTransport::close);
    }
}
