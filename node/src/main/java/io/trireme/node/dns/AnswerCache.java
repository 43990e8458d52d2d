package io.trireme.node.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.trireme.api.cache.LruMaps;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Upstream answers, for at most 30 seconds. When it is full, the least recently used one goes. */
final class AnswerCache {
    private static final long TTL_SECONDS_MAX = 30;
    private static final int OBJECT_OVERHEAD_BYTES = 200;

    private record Cached(Answer answer, long storedNanos, long seconds, long bytes) {}

    private final LongSupplier nanoTime;
    private final Map<UpstreamQuery, Cached> entries;

    AnswerCache(long bytesMax, LongSupplier nanoTime) {
        this.entries = LruMaps.weighing(bytesMax, (_, cached) -> Math.toIntExact(cached.bytes()));
        this.nanoTime = nanoTime;
    }

    /** Returns an answer whose records have the time to live that remains. */
    Optional<Answer> find(UpstreamQuery query) {
        Cached cached = entries.get(query);
        if (cached == null) {
            return Optional.empty();
        }
        long left =
                cached.seconds()
                        - TimeUnit.NANOSECONDS.toSeconds(
                                nanoTime.getAsLong() - cached.storedNanos());
        if (left <= 0) {
            entries.remove(query);
            return Optional.empty();
        }
        return Optional.of(cached.answer().map(record -> record.withTimeToLive(left)));
    }

    /** Keeps the answer unless it is a failure or must not be cached. */
    void put(UpstreamQuery query, Answer answer) {
        long seconds = lifetime(answer);
        if (seconds == 0) {
            return;
        }
        long size =
                OBJECT_OVERHEAD_BYTES
                        + query.question().name().length()
                        + answer.all().mapToLong(AnswerCache::size).sum();
        entries.put(query, new Cached(answer, nanoTime.getAsLong(), seconds, size));
    }

    /** Any thread may call this. */
    long count(Predicate<Answer> counted) {
        return entries.values().stream().map(Cached::answer).filter(counted).count();
    }

    /** A negative answer is cached only with an SOA record (RFC 2308 section 5). */
    private static long lifetime(Answer answer) {
        boolean hasSoa = answer.authority().stream().anyMatch(AnswerCache::isSoa);
        boolean cacheable =
                answer.code().equals(DnsResponseCode.NOERROR)
                        ? hasSoa || !answer.records().isEmpty()
                        : hasSoa && answer.code().equals(DnsResponseCode.NXDOMAIN);
        return cacheable
                ? answer.all().mapToLong(AnswerCache::lifetime).reduce(TTL_SECONDS_MAX, Math::min)
                : 0;
    }

    /** A time with its highest bit set means zero (RFC 2181 section 8). */
    private static long lifetime(ResourceRecord record) {
        int seconds = (int) record.timeToLive();
        if (isSoa(record)) {
            seconds = Math.min(seconds, ByteBuffer.wrap(record.data().after()).getInt(16));
        }
        return Math.max(0, seconds);
    }

    private static boolean isSoa(ResourceRecord record) {
        return record.type().equals(DnsRecordType.SOA) && record.data().after().length == 20;
    }

    private static long size(ResourceRecord record) {
        ResourceRecord.Data data = record.data();
        return data.names().stream().mapToLong(String::length).sum()
                + OBJECT_OVERHEAD_BYTES
                + record.name().length()
                + data.before().length
                + data.after().length;
    }
}
