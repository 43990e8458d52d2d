package io.trireme.node.dns;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.NetUtil;
import io.trireme.client.metrics.MetricName;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The metrics of the DNS server, under CoreDNS' names. Only the event loop calls it. */
final class DnsMetrics {
    private static final String SERVER = "dns://:53";
    private static final List<String> CODES =
            List.of("NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED");

    /** Other types share one label value, so that clients cannot create metrics. */
    private static final Set<DnsRecordType> TYPES =
            Set.of(
                    DnsRecordType.A,
                    DnsRecordType.AAAA,
                    DnsRecordType.ANY,
                    DnsRecordType.CNAME,
                    DnsRecordType.MX,
                    DnsRecordType.NS,
                    DnsRecordType.PTR,
                    DnsRecordType.SOA,
                    DnsRecordType.SRV,
                    DnsRecordType.TXT);

    private record RequestKind(boolean tcp, boolean ipv4, String type) {}

    private record ResponseKind(String plugin, String code) {}

    private final MetricRegistry registry;
    private final Map<RequestKind, Counter> requests = new HashMap<>();
    private final Map<ResponseKind, Counter> responses = new HashMap<>();
    private final Timer duration;
    private final Counter successHits;
    private final Counter denialHits;
    private final Counter misses;
    private final Counter lookups;
    private final Counter rateLimited;

    DnsMetrics(MetricRegistry registry) {
        this.registry = registry;
        duration =
                registry.timer(
                        MetricName.of(
                                "coredns_dns_request_duration_seconds",
                                "server",
                                SERVER,
                                "zone",
                                "."));
        successHits = registry.counter(ofCache("hits_total", "success"));
        denialHits = registry.counter(ofCache("hits_total", "denial"));
        misses = counter("coredns_cache_misses_total", "server", SERVER, "zones", ".");
        lookups = counter("coredns_cache_requests_total", "server", SERVER, "zones", ".");
        rateLimited = counter("trireme_dns_rate_limited_total");
    }

    void requested(Message query, InetAddress client, boolean tcp) {
        String type =
                query.question()
                        .map(Question::type)
                        .filter(TYPES::contains)
                        .map(DnsRecordType::name)
                        .orElse("other");
        requests.computeIfAbsent(
                        new RequestKind(tcp, client instanceof Inet4Address, type),
                        this::requestCounter)
                .inc();
    }

    private Counter requestCounter(RequestKind kind) {
        return counter(
                "coredns_dns_requests_total",
                "family",
                kind.ipv4() ? "1" : "2",
                "proto",
                kind.tcp() ? "tcp" : "udp",
                "server",
                SERVER,
                "type",
                kind.type(),
                "zone",
                ".");
    }

    void responded(Answer answer, long nanos) {
        // Only answers from the cluster's zone are authoritative.
        String plugin = (answer.flags() & Message.AUTHORITATIVE) != 0 ? "kubernetes" : "forward";
        responses
                .computeIfAbsent(new ResponseKind(plugin, code(answer)), this::responseCounter)
                .inc();
        duration.update(nanos, TimeUnit.NANOSECONDS);
    }

    private Counter responseCounter(ResponseKind kind) {
        return counter(
                "coredns_dns_responses_total",
                "plugin",
                kind.plugin(),
                "rcode",
                kind.code(),
                "server",
                SERVER,
                "zone",
                ".");
    }

    /** Reports the size of this cache from now on. */
    void observe(AnswerCache cache) {
        for (boolean denial : List.of(false, true)) {
            String name = ofCache("entries", denial ? "denial" : "success");
            registry.remove(name);
            registry.registerGauge(name, () -> cache.count(answer -> isDenial(answer) == denial));
        }
    }

    void cacheLookup(Optional<Answer> found) {
        lookups.inc();
        found.map(answer -> isDenial(answer) ? denialHits : successHits).orElse(misses).inc();
    }

    private static boolean isDenial(Answer answer) {
        return answer.records().isEmpty();
    }

    private static String ofCache(String metric, String type) {
        return MetricName.of(
                "coredns_cache_" + metric, "server", SERVER, "type", type, "zones", ".");
    }

    void forwarded(InetSocketAddress server) {
        counter("coredns_forward_requests_total", "to", text(server)).inc();
    }

    void forwardAnswered(InetSocketAddress server, Answer answer) {
        counter("coredns_forward_responses_total", "rcode", code(answer), "to", text(server)).inc();
    }

    void rateLimited() {
        rateLimited.inc();
    }

    void forwardRejected() {
        counter("coredns_forward_max_concurrent_rejects_total").inc();
    }

    private Counter counter(String name, String... labels) {
        return registry.counter(MetricName.of(name, labels));
    }

    private static String text(InetSocketAddress server) {
        return NetUtil.toSocketAddressString(server);
    }

    private static String code(Answer answer) {
        int code = answer.code().intValue();
        return code < CODES.size() ? CODES.get(code) : "other";
    }
}
