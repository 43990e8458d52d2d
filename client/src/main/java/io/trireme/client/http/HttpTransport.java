package io.trireme.client.http;

import static java.util.Objects.requireNonNull;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

import javax.net.ssl.SSLHandshakeException;

/**
 * A transport to API servers over TLS, with HTTP/2 or HTTP/1.1 as the server prefers. It uses one
 * server at a time, and fails over to the next if that one is unreachable or does not respond (see
 * {@link ServerChoice}). When a call times out, the streams of its server that were silent
 * meanwhile fail, so that watches move too.
 */
public final class HttpTransport implements ApiTransport {
    /** Reads a response whose headers have arrived, within a deadline. */
    @FunctionalInterface
    private interface Reading<B, R> {
        R read(HttpResponse<B> response, long deadline) throws IOException, InterruptedException;
    }

    /**
     * The number of attempts for a read whose connection breaks. A single address may be a load
     * balancer with other servers behind it.
     */
    private static final int READS_MIN = 2;

    private final HttpTransportConfig config;
    private final ServerChoice choice;

    private final HttpClient client;
    private final Optional<SharedDial> dial;

    /** The open streams and the authority of each one's server; empty with only one server. */
    private final Map<LineStream, String> streams = new ConcurrentHashMap<>();

    public HttpTransport(HttpTransportConfig config) {
        this(config, ServerChoice.PATIENCE);
    }

    /**
     * @param patience how long a call may wait for its response before later calls go to the next
     *     server; 300 ms by default. Each move can cost a TLS handshake, so many clients of one
     *     busy cluster need more.
     */
    public HttpTransport(HttpTransportConfig config, Duration patience) {
        this(
                config,
                patience,
                task -> Thread.ofVirtual().name("http-client").start(task),
                Optional.empty());
    }

    /**
     * A transport for a process that has thousands. It handles responses on its own selector
     * thread. A virtual thread for each step would cost more, and their scheduler is not fair: in a
     * saturated process, it leaves those of some connections waiting until they time out. Calls
     * that move to another server together open one connection.
     */
    public static HttpTransport oneOfMany(HttpTransportConfig config, Duration patience) {
        return new HttpTransport(
                config,
                patience,
                Runnable::run,
                Optional.of(new SharedDial(config.connectLimit())));
    }

    private HttpTransport(
            HttpTransportConfig config,
            Duration patience,
            Executor callbacks,
            Optional<SharedDial> dial) {
        this.dial = dial;
        this.config = requireNonNull(config, "config");
        this.choice = new ServerChoice(config.servers().size(), patience);

        this.client =
                HttpClient.newBuilder()
                        .sslContext(config.tls())
                        .version(HttpClient.Version.HTTP_2)
                        .connectTimeout(config.connectLimit())
                        .followRedirects(HttpClient.Redirect.NEVER)
                        .executor(callbacks)
                        .build();
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        return exchange(
                call,
                _ -> new WholeBody(),
                (response, deadline) ->
                        new ApiResponse(
                                response.statusCode(),
                                flat(response.headers()),
                                response.body().await(deadline)));
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        return exchange(
                call,
                head -> new LineStream(head.statusCode(), flat(head.headers()), config.idleLimit()),
                (response, _) -> track(response.body(), response.uri()));
    }

    private LineStream track(LineStream stream, URI uri) {
        if (config.servers().size() > 1) {
            streams.put(stream, uri.getAuthority());
            stream.onClose(() -> streams.remove(stream));
        }
        return stream;
    }

    /**
     * A frozen server ends no connection. Its watches would last until the idle limit, while the
     * caller's other calls succeed elsewhere: a node would be Ready and see no new pods.
     */
    private void failSilentStreams(URI server, long since, IOException timeout) {
        var cause = new IOException("a call to " + server + " timed out", timeout);
        streams.forEach((stream, authority) -> {
            if (authority.equals(server.getAuthority())) {
                stream.failIfSilentSince(since, cause);
            }
        });
    }

    private <B, R> R exchange(ApiCall call, BodyHandler<B> handler, Reading<B, R> reading)
            throws InterruptedException {
        int count = config.servers().size();
        int attempts = call.readOnly() ? Math.max(count, READS_MIN) : count;
        int first = choice.first(System.nanoTime());
        IOException last = null;
        for (int i = 0; i < attempts; i++) {
            int index = (first + i) % count;
            long began = System.nanoTime();
            long deadline = began + config.callLimit().toNanos();
            boolean answered = false;
            try {
                if (call.costly()) {
                    probe(call, index);
                    answered = true;
                }
                return reading.read(awaitHead(call, index, handler), deadline);
            } catch (IOException e) {
                choice.failed(index);
                if (e instanceof HttpTimeoutException) {
                    failSilentStreams(config.servers().get(index), began, e);
                }
                if (answered) {
                    throw ApiUnreachableException.suspect(call, describe(call, index, e), e);
                }
                if (!call.readOnly() && !call.costly() && !neverSent(e)) {
                    throw ApiUnreachableException.outcomeUnknown(describe(call, index, e), e);
                }
                last = e;
                if (i >= count - 1 && e instanceof HttpTimeoutException) {
                    break; // All have been waited for.
                }
            }
        }
        throw ApiUnreachableException.withoutEffect(
                describe(call, (first + count - 1) % count, last), last);
    }

    /**
     * Shows that a server is up before it gets a costly call. The failure of that call cannot tell:
     * the JDK's client may repeat a GET by itself, and then reports only the refused connection.
     */
    private void probe(ApiCall call, int index) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + config.callLimit().toNanos();
        var version = new ApiCall("GET", "/version", call.headers(), new byte[0]);
        var _ = awaitHead(version, index, _ -> new WholeBody()).body().await(deadline);
    }

    /** Runs on the caller's thread, so a busy shared pool cannot delay the response. */
    private <B> HttpResponse<B> awaitHead(ApiCall call, int index, BodyHandler<B> handler)
            throws IOException, InterruptedException {
        var wait = choice.begin(index, System.nanoTime());
        try {
            var request = request(config.servers().get(index), call);
            return dial.isPresent()
                    ? dial.get().send(index, () -> client.send(request, handler))
                    : client.send(request, handler);
        } finally {
            choice.end(wait, System.nanoTime());
        }
    }

    /** True when the failure came before the server could read the request. */
    static boolean neverSent(IOException e) {
        return e instanceof ConnectException
                || e instanceof HttpConnectTimeoutException
                || e instanceof SSLHandshakeException;
    }

    private String describe(ApiCall call, int serverIndex, IOException e) {
        // The JDK's client gives a refused connection and an unknown host no message.
        String kind =
                e instanceof ConnectException ? "cannot connect" : e.getClass().getSimpleName();
        String reason = e.getMessage() == null ? kind : e.getMessage();
        return call.method()
                + " "
                + call.pathAndQuery()
                + " at "
                + config.servers().get(serverIndex)
                + ": "
                + reason;
    }

    private HttpRequest request(URI server, ApiCall call) {
        var uri =
                URI.create(
                        server.getScheme() + "://" + server.getAuthority() + call.pathAndQuery());
        var body =
                call.body().length == 0
                        ? HttpRequest.BodyPublishers.noBody()
                        : HttpRequest.BodyPublishers.ofByteArray(call.body());
        var request =
                HttpRequest.newBuilder(uri).timeout(config.callLimit()).method(call.method(), body);
        call.headers().forEach(request::setHeader);
        return request.build();
    }

    private static SortedMap<String, String> flat(HttpHeaders headers) {
        var flat = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        headers.map().forEach((name, values) -> flat.put(name, values.getFirst()));
        return flat;
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
