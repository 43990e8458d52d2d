package io.trireme.chaostests.machines;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import java.net.URI;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;

import javax.net.ssl.SSLContext;

/** What a server says of itself over its API. */
public final class ServerReport implements AutoCloseable {
    private final HttpTransport transport;

    ServerReport(URI server, SSLContext tls) {
        transport = new HttpTransport(HttpTransportConfig.of(List.of(server), tls));
    }

    /** What its wall clock shows, in whole seconds that are over. */
    public Instant clock() throws InterruptedException {
        String date = get("/livez").headers().get("date");
        return Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date));
    }

    /** All fsyncs of its Raft log since its start. */
    public LogSyncs logSyncs() throws InterruptedException {
        return LogSyncs.parse(text("/metrics"));
    }

    /** The body of its response to a linearizable read if that fails, and otherwise empty. */
    public String rejection() throws InterruptedException {
        var response = transport.call(ApiCall.get("/api/v1/namespaces"));
        return response.success() ? "" : new String(response.body(), UTF_8);
    }

    /** The body of a successful response. */
    public String text(String path) throws InterruptedException {
        return new String(get(path).body(), UTF_8);
    }

    public ApiResponse call(ApiCall call) throws InterruptedException {
        return transport.call(call);
    }

    /** The JSON document from which {@code trireme status} takes its warnings. */
    public String clusterStatus() throws InterruptedException {
        return text("/trireme/v1/cluster");
    }

    /** The start of its last self-repair; the epoch if there was none. */
    public Instant lastRepair() throws InterruptedException {
        String name = "trireme_store_last_repair_timestamp_seconds ";
        String sample =
                text("/metrics")
                        .lines()
                        .filter(line -> line.startsWith(name))
                        .findFirst()
                        .orElseThrow();
        return Instant.ofEpochSecond((long) Double.parseDouble(sample.substring(name.length())));
    }

    private ApiResponse get(String path) throws InterruptedException {
        var response = transport.call(ApiCall.get(path));
        if (!response.success()) {
            throw new AssertionError(path + " answers " + response.status());
        }
        return response;
    }

    @Override
    public void close() {
        transport.close();
    }
}
