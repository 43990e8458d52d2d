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

    private final MetricRegistry registry;
    private final Map<RequestKind, Counter> requests = new HashMap<>();
    private final Map<String, Counter> responses = new HashMap<>();
    private final Timer duration;
    private final Counter successHits;
    private final Counter denialHits;
    private final Counter misses;
    private final Counter entries;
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
        successHits = counter("coredns_cache_hits_total", "server", SERVER, "type", "success");
        denialHits = counter("coredns_cache_hits_total", "server", SERVER, "type", "denial");
        misses = counter("coredns_cache_misses_total", "server", SERVER);
        entries = counter("coredns_cache_entries", "server", SERVER);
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
        responses
                .computeIfAbsent(
                        code(answer),
                        code ->
                                counter(
                                        "coredns_dns_responses_total",
                                        "rcode",
                                        code,
                                        "server",
                                        SERVER,
                                        "zone",
                                        "."))
                .inc();
        duration.update(nanos, TimeUnit.NANOSECONDS);
    }

    void cacheLookup(Optional<Answer> found, int size) {
        found.map(answer -> answer.records().isEmpty() ? denialHits : successHits)
                .orElse(misses)
                .inc();
        entries.inc(size - entries.getCount());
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
