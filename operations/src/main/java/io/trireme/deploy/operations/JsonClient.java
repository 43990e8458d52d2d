package io.trireme.deploy.operations;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Calls a {@link JsonRoute} on any server that responds. After a failure it reads its servers and
 * credentials again, since an operation may have changed them. For one thread.
 */
public final class JsonClient implements AutoCloseable {
    private final Connector connector;
    private HttpTransport transport;
    private int connections;

    /** Finds the servers, and reads the credentials. */
    public interface Connector {
        HttpTransportConfig find() throws IOException, InterruptedException;
    }

    /** A server has understood the request and rejected it, so repeating it would not help. */
    public static final class RejectedException extends IOException {
        private static final long serialVersionUID = 1L;

        RejectedException(String message) {
            super(message);
        }
    }

    public JsonClient(Connector connector) {
        this.connector = connector;
    }

    public <T> T get(String target, Class<T> type) throws IOException, InterruptedException {
        return call(ApiCall.get(target), type);
    }

    public <T> T post(String target, Object body, Class<T> type)
            throws IOException, InterruptedException {
        var headers =
                new TreeMap<>(
                        Map.of("accept", "application/json", "content-type", "application/json"));
        return call(
                new ApiCall("POST", target, headers, JsonMapper.shared().writeValueAsBytes(body)),
                type);
    }

    /** Posts a body that need not be JSON, and returns the response's body as it is. */
    public byte[] postBytes(String target, String contentType, byte[] body)
            throws IOException, InterruptedException {
        return call(
                new ApiCall(
                        "POST", target, new TreeMap<>(Map.of("content-type", contentType)), body));
    }

    private <T> T call(ApiCall call, Class<T> type) throws IOException, InterruptedException {
        try {
            return JsonMapper.shared().readValue(call(call), type);
        } catch (JacksonException e) {
            throw new IOException(
                    "the server's response cannot be read: " + e.getOriginalMessage(), e);
        }
    }

    private byte[] call(ApiCall call) throws IOException, InterruptedException {
        ApiResponse response;
        try {
            response = transport().call(call);
        } catch (ApiUnreachableException e) {
            close();
            throw new IOException(e.getMessage(), e);
        }
        if (response.success()) {
            return response.body();
        }
        int status = response.status();
        if (status >= 500 || status == 401 || status == 429) {
            close();
            throw new IOException(message(response));
        }
        throw new RejectedException(
                status == 404
                        ? "the server's build is too old for this; upgrade it by hand first"
                        : message(response));
    }

    /** Each new transport begins with the next server, because the last one may fail again. */
    private HttpTransport transport() throws IOException, InterruptedException {
        if (transport == null) {
            HttpTransportConfig found = connector.find();
            var servers = new ArrayList<>(found.servers());
            Collections.rotate(servers, -connections++);
            transport =
                    new HttpTransport(
                            HttpTransportConfig.of(servers, found.tls())
                                    .withLimits(
                                            Duration.ofSeconds(5),
                                            Duration.ofSeconds(20),
                                            Duration.ofSeconds(150)));
        }
        return transport;
    }

    private static String message(ApiResponse response) {
        String fallback = "the server returned HTTP " + response.status();
        try {
            return JsonMapper.shared().readTree(response.body()).path("message").asString(fallback);
        } catch (JacksonException _) {
            return fallback;
        }
    }

    /** Has the next call find the servers and read the credentials again. */
    public void reconnect() {
        close();
    }

    @Override
    public void close() {
        if (transport != null) {
            transport.close();
            transport = null;
        }
    }
}
