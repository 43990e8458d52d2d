package io.trireme.store.etcd;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trireme.store.ratis.config.StoreTls;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

import javax.net.ssl.SSLContext;

/** A client of the JSON gateway. Requests and responses are written with single quotes. */
final class GatewayClient implements AutoCloseable {
    private final HttpClient http;
    private final int port;

    GatewayClient(int port, StoreTls tls, HttpClient.Version protocol) throws IOException {
        this.port = port;
        this.http = HttpClient.newBuilder().version(protocol).sslContext(sslContext(tls)).build();
    }

    static SSLContext sslContext(StoreTls tls) throws IOException {
        var context =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .trustManager(tls.authority().toFile())
                        .keyManager(tls.certificate().toFile(), tls.key().toFile())
                        .build();
        return ((JdkSslContext) context).context();
    }

    /** The HTTP code and the body, without the headers of etcd's messages. */
    String post(String path, String json, String... headers)
            throws IOException, InterruptedException {
        var response =
                http.send(request(path, json, headers), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + plain(response.body());
    }

    HttpResponse<InputStream> open(String path, String json, String... headers)
            throws IOException, InterruptedException {
        return http.send(request(path, json, headers), HttpResponse.BodyHandlers.ofInputStream());
    }

    BufferedReader stream(String path, String json, String... headers)
            throws IOException, InterruptedException {
        return new BufferedReader(
                new InputStreamReader(open(path, json, headers).body(), StandardCharsets.UTF_8));
    }

    static String plain(String json) {
        return json.replaceAll("\"header\":\\{[^}]*},?", "").replace('"', '\'');
    }

    private HttpRequest request(String path, String json, String... headers) {
        var request =
                HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                        .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                        .timeout(Duration.ofMinutes(1));
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
