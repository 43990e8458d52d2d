package io.trireme.apiserver.upstream;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.serving.client.UpstreamException;
import io.trireme.serving.client.UpstreamException.Reason;
import io.trireme.serving.client.UrlAuthority;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Requests to URLs from the server's own configuration files. The operator chose them, so the list
 * of allowed destinations, which restricts URLs that API users choose, does not apply. Redirects
 * are not followed. The proxy variables apply. Any thread may call.
 */
public final class ConfiguredCalls {
    private final Upstream upstream;
    private final UpstreamTls tls;
    private final int responseBytesMax;

    /** A complete response, whatever its status. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Response(int status, HttpHeaders headers, byte[] body) {}

    public ConfiguredCalls(UpstreamTls tls, int responseBytesMax) {
        // Read the environment here: like the resolver, the proxy is the machine's, not a setting.
        this(tls, responseBytesMax, new ProxyVariables(System.getenv()));
    }

    ConfiguredCalls(UpstreamTls tls, int responseBytesMax, ProxyVariables proxies) {
        var anywhere = AllowedDestinations.of(List.of("0.0.0.0/0", "::/0"));
        this.upstream =
                new Upstream(
                        UpstreamConfig.defaults().withAllowed(anywhere),
                        new MetricRegistry(),
                        proxies);
        this.tls = tls;
        this.responseBytesMax = responseBytesMax;
    }

    /**
     * Parses an absolute http or https URL.
     *
     * @throws IllegalArgumentException it is not one
     */
    public static URI url(String text) {
        var url = URI.create(text);
        if (UrlAuthority.find(url).isEmpty()
                || !("https".equals(url.getScheme()) || "http".equals(url.getScheme()))) {
            throw new IllegalArgumentException("\"" + text + "\" is not an http or https URL");
        }
        return url;
    }

    /**
     * Sends one request and reads its response.
     *
     * @param timeout covers connecting, sending and reading
     * @throws IOException no complete response arrived; the message is that of Go's client
     */
    public Response send(String method, URI url, HttpHeaders headers, byte[] body, Duration timeout)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        var request =
                new ApiRequest(
                        method,
                        "/",
                        QueryParameters.EMPTY,
                        HttpHeaders.EMPTY,
                        body,
                        Optional.empty(),
                        "");
        var all = headers.and("Accept", "application/json").and("User-Agent", "trireme-apiserver");
        try (var reply =
                upstream.send(
                        request,
                        new Forwarding(
                                destination(url), target(url), all, Optional.of(timeout), false))) {
            var left = Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
            return new Response(
                    reply.status(), reply.headers(), reply.readAll(responseBytesMax, left));
        } catch (UpstreamException e) {
            boolean late = e.reason() == Reason.NO_REPLY;
            throw failure(method, url, late ? "context deadline exceeded" : e.getMessage(), e);
        } catch (IOException | IllegalArgumentException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw failure(method, url, e.getMessage(), e);
        }
    }

    private Destination destination(URI url) {
        var authority = UrlAuthority.require(url);
        return url.getScheme().equals("https")
                ? Destination.https(authority.host(), authority.port(), tls)
                : Destination.http(authority.host(), authority.port());
    }

    private static String target(URI unescaped) {
        var url = URI.create(unescaped.toASCIIString());
        String path = url.getRawPath().isEmpty() ? "/" : url.getRawPath();
        return url.getRawQuery() == null ? path : path + "?" + url.getRawQuery();
    }

    /** Leaves out the URL's user information and query, which may hold credentials. */
    private static IOException failure(String method, URI url, String reason, Exception cause) {
        String server = url.getRawAuthority().replaceFirst(".*@", "");
        String shown = url.getScheme() + "://" + server + url.getRawPath();
        String verb = method.equals("GET") ? "Get" : "Post";
        return new IOException(verb + " \"" + shown + "\": " + reason, cause);
    }
}
