package io.trireme.node.loadbalancer;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.node.announce.ElectionKey;
import io.trireme.node.linux.IpPrefix;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;

/**
 * The addresses that agents may announce, and the key of their election. Every server serves it
 * from its configuration, so no API object can widen it.
 */
public record AnnouncedPool(List<Span> spans, ElectionKey key) {
    public static final String PATH = "/trireme/v1/load-balancer-pool";

    /** The addresses from one to another, including both. */
    public record Span(InetAddress first, InetAddress last) {
        boolean contains(InetAddress address) {
            // IPv4 sorts before IPv6, so an address of the other family is outside.
            return IpPrefix.of(first).compareTo(IpPrefix.of(address)) <= 0
                    && IpPrefix.of(address).compareTo(IpPrefix.of(last)) <= 0;
        }
    }

    public AnnouncedPool {
        spans = List.copyOf(spans);
    }

    public boolean contains(InetAddress address) {
        return spans.stream().anyMatch(span -> span.contains(address));
    }

    public byte[] toJson() {
        var json = JsonMapper.shared().createObjectNode().put("key", key.hex());
        var list = json.putArray("spans");
        for (Span span : spans) {
            list.addObject()
                    .put("first", span.first().getHostAddress())
                    .put("last", span.last().getHostAddress());
        }
        return JsonMapper.shared().writeValueAsBytes(json);
    }

    public static AnnouncedPool fetch(ApiClient client) throws IOException, InterruptedException {
        var response = client.call(ApiCall.get(PATH));
        if (!response.success()) {
            throw new IOException("GET " + PATH + " returned status " + response.status());
        }
        try {
            JsonNode json = JsonMapper.shared().readTree(response.body());
            return new AnnouncedPool(
                    json.path("spans")
                            .valueStream()
                            .map(span -> new Span(address(span, "first"), address(span, "last")))
                            .toList(),
                    new ElectionKey(json.path("key").asString("")));
        } catch (JacksonException | IllegalArgumentException e) {
            throw new IOException("GET " + PATH + " returned a malformed pool", e);
        }
    }

    private static InetAddress address(JsonNode span, String field) {
        return InetAddress.ofLiteral(span.path(field).asString(""));
    }
}
