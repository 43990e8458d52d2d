package io.trireme.node.dns;

import io.trireme.client.queue.TokenBucket;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.function.LongSupplier;

/**
 * The limit on each client's queries, which leaves most of the event loop to the other pods. Only
 * the event loop calls it.
 */
final class QueryRates {
    static final int PER_SECOND_MAX = 10_000;

    /** A client beyond this many makes the one that has been quiet for longest start afresh. */
    static final int CLIENTS_MAX = 1024;

    private final InetAddress server;
    private final LongSupplier nanoTime;
    private final LinkedHashMap<InetAddress, TokenBucket> buckets =
            new LinkedHashMap<>(16, 0.75f, true);

    QueryRates(InetAddress server, LongSupplier nanoTime) {
        this.server = server;
        this.nanoTime = nanoTime;
    }

    /**
     * Counts a query. The node's own have no limit: pods on the host's network send from the same
     * address as the agent's health check, and could make it fail.
     */
    boolean tryAccept(InetAddress client) {
        if (client.isLoopbackAddress() || client.equals(server)) {
            return true;
        }
        long now = nanoTime.getAsLong();
        TokenBucket bucket = buckets.get(client);
        if (bucket == null) {
            bucket = new TokenBucket(PER_SECOND_MAX, PER_SECOND_MAX, now);
            buckets.put(client, bucket);
            if (buckets.size() > CLIENTS_MAX) {
                buckets.pollFirstEntry();
            }
        }
        return bucket.tryTake(now);
    }
}
