package io.trireme.apiserver.http;

import static io.trireme.serving.http.Wire.LIMIT;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.status.ApiStatus;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.upstream.Destination;
import io.trireme.apiserver.upstream.FakeUpstream;
import io.trireme.apiserver.upstream.Forwarding;
import io.trireme.apiserver.upstream.Upstream;
import io.trireme.apiserver.upstream.UpstreamConfig;
import io.trireme.serving.client.UpstreamException;
import io.trireme.serving.http.RequestHandler;
import io.trireme.serving.http.Wire;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/** A server that answers everything by passing it on to another one, which a test speaks for. */
final class ForwardingServer implements AutoCloseable {
    final MetricRegistry metrics = new MetricRegistry();
    final Upstream upstream = new Upstream(UpstreamConfig.defaults(), metrics);
    final Wire wire;
    private FakeUpstream other;
    private boolean mayFail;

    ForwardingServer(Path folder) {
        wire = new Wire(folder);
    }

    /** What the other server says on each connection. */
    void speaks(FakeUpstream.Session session) throws IOException {
        other = FakeUpstream.plain(session);
    }

    /** As {@link #speaks}, over TLS. */
    void speaksTls(FakeUpstream.Session session) throws IOException {
        other = FakeUpstream.tls(wire.pki.serverTls(), session);
    }

    /** What the other server does not expect is part of the test: a handshake that is refused. */
    void otherMayFail() {
        mayFail = true;
    }

    int otherPort() {
        return other.port();
    }

    void stopOther() throws IOException {
        other.close();
    }

    void forward() {
        forward(UnaryOperator.identity());
    }

    /**
     * @param change of where requests go, and how
     */
    void forward(UnaryOperator<Forwarding> change) {
        wire.serve(
                new RequestHandler() {
                    @Override
                    public boolean takesBodyAsItComes(String target) {
                        return true;
                    }

                    @Override
                    public void handle(ApiRequest request, Target target)
                            throws IOException, InterruptedException {
                        target.send(answer(request, change));
                    }
                });
    }

    private ApiReply answer(ApiRequest request, UnaryOperator<Forwarding> change)
            throws InterruptedException {
        var to = Forwarding.to(Destination.http("127.0.0.1", other.port()), "/there");
        try {
            return upstream.forward(request, change.apply(to));
        } catch (UpstreamException e) {
            var status =
                    new ApiStatus(503, e.reason().toString(), e.getMessage(), Optional.empty());
            return new StatusReplies().of(status, request);
        }
    }

    /** A reply up to its body; less if it ends before. */
    static String readHead(InputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int one = in.read();
            if (one < 0) {
                break;
            }
            head.append((char) one);
        }
        return head.toString();
    }

    /** Returns when a count that has begun to grow does so no more. */
    static void awaitStandstill(AtomicLong count) {
        var last = new AtomicLong(-1);
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(300))
                .until(() -> count.get() > 0 && last.getAndSet(count.get()) == count.get());
    }

    /** Nothing may stay open, and the other server may not have met what it did not expect. */
    @Override
    public void close() throws IOException {
        wire.close();
        if (other != null) {
            other.close();
            assertEquals(List.of(), mayFail ? List.of() : other.failures());
        }
        for (String open : List.of("trireme_upstream_connections", "trireme_upstream_tunnels")) {
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertEquals(0, metrics.counter(open).getCount(), open));
        }
    }
}
