package io.trireme.chaos.life.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaos.history.Endpoints;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import javax.net.ssl.SSLContext;

/** JSON calls to one server with one identity. */
final class Connection implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final String name;
    private final HttpTransport transport;

    Connection(String name, URI server, SSLContext tls) {
        this.name = name;
        transport =
                new HttpTransport(
                        HttpTransportConfig.of(List.of(server), tls)
                                .withLimits(TIMEOUT, TIMEOUT, TIMEOUT));
    }

    static Connection to(Endpoints endpoints, String server) throws IOException {
        URI address = endpoints.servers().get(server);
        if (address == null) {
            throw new IOException(server + " is not a member");
        }
        return new Connection(server, address, endpoints.tls());
    }

    static Connection toFirst(Endpoints endpoints) throws IOException {
        return to(endpoints, endpoints.servers().firstKey());
    }

    String name() {
        return name;
    }

    static ApiCall post(String path, String json) {
        return new ApiCall(
                "POST",
                path,
                new TreeMap<>(Map.of("Content-Type", "application/json")),
                json.getBytes(UTF_8));
    }

    /**
     * @throws IOException if there is no response
     */
    ApiResponse call(ApiCall call) throws IOException, InterruptedException {
        try {
            return transport.call(call);
        } catch (ApiUnreachableException e) {
            throw new IOException(e.getMessage(), e.getCause());
        }
    }

    /**
     * @throws IOException unless the call succeeds
     */
    String text(ApiCall call) throws IOException, InterruptedException {
        ApiResponse response = call(call);
        String body = new String(response.body(), UTF_8);
        if (!response.success()) {
            throw new IOException(
                    "%s %s returned %d: %s"
                            .formatted(
                                    call.method(),
                                    call.pathAndQuery(),
                                    response.status(),
                                    body.strip()));
        }
        return body;
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return JsonMapper.shared().readTree(text(ApiCall.get(path)));
    }

    JsonNode create(String path, String json) throws IOException, InterruptedException {
        return JsonMapper.shared().readTree(text(post(path, json)));
    }

    /** Creates an object that has only a name, unless it exists. */
    void ensure(String path, String name) throws IOException, InterruptedException {
        if (!call(ApiCall.get(path + "/" + name)).success()) {
            create(path, "{\"metadata\": {\"name\": \"" + name + "\"}}");
        }
    }

    @Override
    public void close() {
        transport.close();
    }
}
