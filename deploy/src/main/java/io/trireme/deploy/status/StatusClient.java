package io.trireme.deploy.status;

import io.trireme.deploy.config.HostPort;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

import javax.net.ssl.SSLContext;

/** Asks servers for documents of {@code /trireme/v1/}, each for at most {@code LIMIT}. */
final class StatusClient implements AutoCloseable {
    /** More than a server needs: this process has just begun, on a machine that may be busy. */
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final HttpClient http;

    /**
     * @param tls the administrator's
     */
    StatusClient(SSLContext tls) {
        this.http = HttpClient.newBuilder().sslContext(tls).connectTimeout(LIMIT).build();
    }

    /**
     * @throws IOException says what the server did instead: "answered 403", "does not answer: …"
     */
    JsonNode get(HostPort api, String path) throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create("https://" + api + path)).timeout(LIMIT).build();
        HttpResponse<String> response;
        try {
            response = http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw silent(e);
        }
        if (response.statusCode() != 200) {
            throw new IOException("returned HTTP " + response.statusCode());
        }
        try {
            return JSON.readTree(response.body());
        } catch (JacksonException e) {
            throw silent(e);
        }
    }

    private static IOException silent(Exception e) {
        String why = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        return new IOException("not responding: " + why, e);
    }

    @Override
    public void close() {
        http.shutdownNow();
        http.close();
    }
}
