package io.trireme.node.kubelet.probe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.trireme.node.task.Deadline;
import io.trireme.serving.client.ClientTls;
import io.trireme.serving.client.HttpConnection;
import io.trireme.serving.client.UpstreamException;
import io.trireme.serving.client.UrlAuthority;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The HTTP request of a probe or hook, on a connection of its own. */
final class HttpProbe {
    private static final int REDIRECTS_MAX = 10;
    private static final int HEADER_BYTES_MAX = 1 << 20;
    private static final Pattern NOT_IN_URI =
            Pattern.compile("[^\\w\\-.~:/?@!$&'()*+,;=%]|%(?!\\p{XDigit}{2})");

    /** A response with the beginning of its body. */
    record Response(int status, Optional<String> location, String body) {}

    private final EventLoopGroup eventLoops;

    HttpProbe(EventLoopGroup eventLoops) {
        this.eventLoops = eventLoops;
    }

    /**
     * Returns the last response. Redirects are followed while they stay on the host.
     *
     * @throws IOException with a message for an Event
     */
    Response send(HTTPGetAction action, CheckTarget target, String userAgent, Duration timeout)
            throws IOException, InterruptedException {
        var deadline = Deadline.in(timeout);
        URI uri = uri(action, target);
        var headers = new DefaultHttpHeaders();
        action.getHttpHeaders()
                .forEach(header ->
                        headers.add(header.getName(), requireNonNullElse(header.getValue(), "")));
        Map.of("User-Agent", userAgent, "Accept", "*/*")
                .forEach((name, standard) -> {
                    if (!headers.contains(name)) {
                        headers.set(name, standard);
                    } else if (headers.get(name).isEmpty()) {
                        headers.remove(name);
                    }
                });
        for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
            Response response = exchange(uri, headers, deadline);
            if (response.status() / 100 != 3 || response.location().isEmpty()) {
                return response;
            }
            URI next = uri.resolve(escape(response.location().get().replaceFirst("#.*", "")));
            String host = UrlAuthority.require(uri).host();
            if (UrlAuthority.find(next).filter(other -> other.host().equals(host)).isEmpty()) {
                return response;
            }
            uri = next;
        }
        throw new IOException("Get \"" + uri + "\": stopped after " + REDIRECTS_MAX + " redirects");
    }

    private static URI uri(HTTPGetAction action, CheckTarget target) {
        String scheme = requireNonNullElse(action.getScheme(), "HTTP").toLowerCase(Locale.ROOT);
        String path = requireNonNullElse(action.getPath(), "/");
        String host = target.host(action.getHost()).replaceAll("^\\[|]$", "");
        var authority = new UrlAuthority(Optional.empty(), host, target.port(action.getPort()));
        return URI.create(
                scheme + "://" + authority + (path.startsWith("/") ? "" : "/") + escape(path));
    }

    private static String escape(String text) {
        return NOT_IN_URI
                .matcher(text)
                .replaceAll(found -> URLEncoder.encode(found.group(), UTF_8).replace("+", "%20"));
    }

    private Response exchange(URI uri, HttpHeaders headers, Deadline deadline)
            throws IOException, InterruptedException {
        var authority = UrlAuthority.require(uri);

        String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
        String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, path + query);
        request.headers()
                .set("Host", uri.getRawAuthority())
                .set("Connection", "close")
                .setAll(headers);
        var connection = new HttpConnection(HEADER_BYTES_MAX, deadline.left(), () -> {});
        // A socket's timeouts do not bound a write, or a TLS record that arrives byte by byte.
        var timer =
                eventLoops.schedule(
                        connection::close, deadline.left().toNanos(), TimeUnit.NANOSECONDS);
        try (connection) {
            connection.connect(
                    new InetSocketAddress(authority.host(), authority.port()), Optional.empty());
            if (uri.getScheme().equals("https")) {
                // As in Kubernetes, a probe does not verify the pod's certificate.
                connection.startTls(
                        socket -> ClientTls.insecure().handshake(socket, List.of(authority.host())),
                        Optional.empty());
            }
            connection.send(request);
            return read(connection);
        } catch (IOException | UpstreamException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("probe canceled");
            }
            String reason =
                    deadline.left().toMillis() <= 0
                            ? "context deadline exceeded (Client.Timeout exceeded while awaiting headers)"
                            : e.getMessage();
            throw new IOException("Get \"" + uri + "\": " + reason, e);
        } finally {
            timer.cancel(false);
        }
    }

    /** Reads the response to its end, or to the limit of a probe's output. */
    private static Response read(HttpConnection connection) throws IOException {
        HttpResponse head = connection.readHead(Optional.empty());
        var body = new ByteArrayOutputStream();
        while (body.size() < Checks.OUTPUT_BYTES_MAX) {
            Optional<byte[]> piece = connection.readBody(Optional.empty());
            if (piece.isEmpty()) {
                break;
            }
            body.write(
                    piece.get(),
                    0,
                    Math.min(piece.get().length, Checks.OUTPUT_BYTES_MAX - body.size()));
        }
        return new Response(
                head.status().code(),
                Optional.ofNullable(head.headers().get("Location")),
                body.toString(UTF_8));
    }
}
