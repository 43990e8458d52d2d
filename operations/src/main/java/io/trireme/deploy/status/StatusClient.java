package io.trireme.deploy.status;

import io.trireme.deploy.config.HostPort;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/** Asks servers for documents of {@code /trireme/v1/}. */
final class StatusClient implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final HttpClient http;
    private final Duration timeout;

    /**
     * @param tls the administrator's
     */
    StatusClient(SSLContext tls, Duration timeout) {
        this.timeout = timeout;
        this.http = HttpClient.newBuilder().sslContext(tls).connectTimeout(timeout).build();
    }

    /** The server's port refuses connections. */
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1L;

        RefusedException(IOException cause) {
            super("connection refused", cause);
        }
    }

    /** The request may or may not have reached the server. */
    static final class NoResponseException extends IOException {
        private static final long serialVersionUID = 1L;

        NoResponseException(String message, IOException cause) {
            super(message, cause);
        }
    }

    /**
     * @throws IOException says what the server did instead, such as "returned HTTP 403"
     */
    JsonNode get(HostPort api, String path) throws IOException, InterruptedException {
        return send("GET", api, path, "");
    }

    JsonNode send(String method, HostPort api, String path, String body)
            throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create("https://" + api + path))
                        .method(
                                method,
                                body.isEmpty()
                                        ? HttpRequest.BodyPublishers.noBody()
                                        : HttpRequest.BodyPublishers.ofString(body))
                        .timeout(timeout)
                        .build();
        HttpResponse<String> response;
        try {
            response = http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw explain(e);
        }
        try {
            return switch (response.statusCode()) {
                case 200 -> JSON.readTree(response.body());
                case 409, 503, 504 ->
                        throw new IOException(
                                JSON.readTree(response.body())
                                        .path("message")
                                        .asString("returned HTTP " + response.statusCode()));
                default -> throw new IOException("returned HTTP " + response.statusCode());
            };
        } catch (JacksonException e) {
            throw new IOException("returned HTTP " + response.statusCode() + " without JSON", e);
        }
    }

    private IOException explain(IOException failure) {
        if (failure instanceof HttpTimeoutException) {
            return new NoResponseException(
                    "no response within %d ms".formatted(timeout.toMillis()), failure);
        }
        Throwable root =
                Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .toList()
                        .getLast();
        // The JDK retries a refused connection on its closed channel, and reports that instead.
        if (failure instanceof ConnectException
                && (root instanceof ClosedChannelException
                        || String.valueOf(root.getMessage()).contains("refused"))) {
            return new RefusedException(failure);
        }
        if (root instanceof CertificateNotYetValidException
                || root instanceof CertificateExpiredException) {
            return new NoResponseException(
                    "its certificate is not valid by this machine's clock (%s); compare the clocks, and run `trireme certificates status` there"
                            .formatted(root.getMessage()),
                    failure);
        }
        return new NoResponseException(
                "no response: "
                        + Objects.toString(root.getMessage(), root.getClass().getSimpleName()),
                failure);
    }

    @Override
    public void close() {
        http.shutdownNow();
        http.close();
    }
}
