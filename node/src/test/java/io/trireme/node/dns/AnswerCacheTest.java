package io.trireme.node.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

final class AnswerCacheTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AnswerCache cache = new AnswerCache(1000, nanos::get);

    private static UpstreamQuery query(String name) {
        return new UpstreamQuery(new Question(name, DnsRecordType.A), Optional.empty(), false);
    }

    private static Answer address(long ttl) {
        var record =
                new ResourceRecord(
                        "a.", DnsRecordType.A, 1, ttl, ResourceRecord.Data.ofBytes(new byte[4]));
        return new Answer(DnsResponseCode.NOERROR, 0, List.of(record), List.of(), List.of());
    }

    private Optional<Long> ttlAt(long seconds, String name) {
        nanos.set(TimeUnit.SECONDS.toNanos(seconds));
        return cache.find(query(name))
                .map(answer -> answer.all().findFirst().orElseThrow().timeToLive());
    }

    @Test
    void timeToLiveCountsDownFromAtMostThirtySeconds() {
        cache.put(query("a."), address(300));

        assertEquals(Optional.of(1L), ttlAt(29, "a."));
        assertEquals(Optional.empty(), ttlAt(30, "a."));
    }

    @Test
    void negativeAnswerLivesAsLongAsItsSoaSays() {
        var data =
                new ResourceRecord.Data(
                        new byte[0],
                        List.of(".", "."),
                        ByteBuffer.allocate(20).putInt(16, 7).array());
        var soa = new ResourceRecord(".", DnsRecordType.SOA, 1, 300, data);
        cache.put(
                query("a."),
                new Answer(DnsResponseCode.NXDOMAIN, 0, List.of(), List.of(soa), List.of()));

        assertEquals(Optional.of(7L), ttlAt(0, "a."));
    }

    @Test
    void failuresAndAnswersWithoutLifetimeAreNotKept() {
        for (Answer answer :
                List.of(
                        Answer.SERVER_FAILURE,
                        Answer.EMPTY,
                        Answer.of(DnsResponseCode.NXDOMAIN),
                        address(0),
                        address(1L << 31))) {
            cache.put(query("a."), answer);
        }

        assertEquals(0, cache.count(_ -> true));
    }

    @Test
    void leastRecentlyUsedAnswerMakesWay() {
        cache.put(query("a."), address(9));
        cache.put(query("b."), address(9));
        assertEquals(Optional.of(9L), ttlAt(0, "a."));

        cache.put(query("c."), address(9));

        assertEquals(Optional.empty(), ttlAt(0, "b."));
        assertEquals(2, cache.count(_ -> true));
    }
}
