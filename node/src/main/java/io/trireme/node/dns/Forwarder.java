package io.trireme.node.dns;

import io.netty.handler.codec.dns.DnsResponseCode;
import io.trireme.node.task.Quota;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Answers from the cache or from the upstream servers.
 *
 * <p>Equal queries share one upstream query. That also ends a forwarding loop: a query that comes
 * back waits for itself and fails at the timeout, instead of multiplying.
 */
final class Forwarder {
    private static final Logger log = LoggerFactory.getLogger(Forwarder.class);

    /** Each holds a socket. Beyond any of these limits a query gets SERVFAIL at once. */
    private static final int QUERIES_MAX = 2048;

    static final int CLIENT_QUERIES_MAX = 512;
    private static final int WAITING_MAX = 8192;
    private static final int CLIENT_WAITING_MAX = 2048;
    private static final int ATTEMPTS_MIN = 2;
    private static final long CACHE_BYTES = 4 << 20;

    private final DnsClient client;
    private final DnsMetrics metrics;
    private final AnswerCache cache = new AnswerCache(CACHE_BYTES, System::nanoTime);
    private final Map<UpstreamQuery, List<Consumer<Answer>>> pending = new HashMap<>();
    private final Quota<InetAddress> sockets = new Quota<>(QUERIES_MAX, CLIENT_QUERIES_MAX);
    private final Quota<InetAddress> waiting = new Quota<>(WAITING_MAX, CLIENT_WAITING_MAX);

    /** The server that responded last is asked first. */
    private int preferred;

    private volatile List<InetSocketAddress> upstreams = List.of();

    Forwarder(DnsClient client, DnsMetrics metrics) {
        this.client = client;
        this.metrics = metrics;
        metrics.observe(cache);
    }

    /** May be called from any thread. */
    void useUpstreams(List<InetSocketAddress> servers) {
        upstreams = List.copyOf(servers);
    }

    boolean hasUpstream() {
        return !upstreams.isEmpty();
    }

    void forward(UpstreamQuery query, InetAddress sender, Consumer<Answer> done) {
        List<InetSocketAddress> servers = upstreams;
        if (servers.isEmpty()) {
            done.accept(Answer.SERVER_FAILURE);
            return;
        }
        Optional<Answer> cached = cache.find(query);
        metrics.cacheLookup(cached);
        if (cached.isPresent()) {
            done.accept(cached.get());
            return;
        }
        boolean first = !pending.containsKey(query);
        Quota<InetAddress> quota = first ? sockets : waiting;
        if (!quota.tryAcquire(sender, 1)) {
            metrics.forwardRejected();
            done.accept(Answer.SERVER_FAILURE);
            return;
        }
        pending.computeIfAbsent(query, _ -> new ArrayList<>())
                .add(answer -> {
                    quota.release(sender, 1);
                    done.accept(answer);
                });
        if (first) {
            attempt(query, servers, preferred, 1);
        }
    }

    private void attempt(
            UpstreamQuery query, List<InetSocketAddress> servers, int index, int attempt) {
        InetSocketAddress server = servers.get(index % servers.size());
        metrics.forwarded(server);
        var response = client.ask(server, query);
        response.addListener(_ -> {
            Answer answer = response.isSuccess() ? response.getNow() : Answer.SERVER_FAILURE;
            if (response.isSuccess()) {
                metrics.forwardAnswered(server, answer);
            } else {
                log.atDebug()
                        .addKeyValue("server", server)
                        .addKeyValue("error", response.cause())
                        .log("upstream query failed");
            }
            // A lost packet is worth a second attempt even with one server.
            int attemptsMax =
                    response.isSuccess() ? servers.size() : Math.max(servers.size(), ATTEMPTS_MIN);
            if (!isFailure(answer)) {
                preferred = index % servers.size();
                finish(query, answer);
            } else if (attempt < attemptsMax) {
                attempt(query, servers, index + 1, attempt + 1);
            } else {
                finish(query, answer);
            }
        });
    }

    private static boolean isFailure(Answer answer) {
        return answer.code().equals(DnsResponseCode.SERVFAIL)
                || answer.code().equals(DnsResponseCode.REFUSED);
    }

    private void finish(UpstreamQuery query, Answer answer) {
        cache.put(query, answer);
        pending.remove(query).forEach(caller -> caller.accept(answer));
    }
}
