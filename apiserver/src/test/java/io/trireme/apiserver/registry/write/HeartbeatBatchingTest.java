package io.trireme.apiserver.registry.write;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.cache.CacheMemory;
import io.trireme.apiserver.registry.cache.WatchCache;
import io.trireme.apiserver.registry.object.Effects;
import io.trireme.apiserver.registry.object.ObjectView;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.Warnings;
import io.trireme.apiserver.registry.read.FieldIndex;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.LongStream;

class HeartbeatBatchingTest {
    private long nowMillis;
    private final HeartbeatBatching batching =
            new HeartbeatBatching(() -> Instant.ofEpochMilli(nowMillis));

    private long delayAt(long millis) {
        nowMillis = millis;
        return batching.nextDelay().toMillis();
    }

    /** Returns the longest delay. */
    private long arrive(int perSecond, long fromMillis, int seconds) {
        return LongStream.range(0, (long) perSecond * seconds)
                .map(i -> delayAt(fromMillis + i * 1000 / perSecond))
                .max()
                .orElseThrow();
    }

    private static WriteContext write(String group, String plural, String namespace) {
        var definition =
                BuiltInKinds.definitions().stream()
                        .filter(one -> one.plural().equals(plural))
                        .findFirst()
                        .orElseThrow();
        var name = definition.groupResource();
        var cache =
                new WatchCache(
                        name,
                        new FieldIndex(definition),
                        new CacheMemory(new InMemoryStore(), 1 << 20));
        var resource =
                new Resource(
                        definition,
                        BuiltInKinds.rules(definition.kind()),
                        name,
                        ObjectView.IDENTITY,
                        Effects.NONE,
                        cache);
        return new WriteContext(
                resource,
                namespace,
                "a",
                "",
                User.of("a", group),
                WriteOptions.internal("a"),
                "a",
                Optional.empty(),
                new Warnings());
    }

    @ParameterizedTest
    @CsvSource({
        "system:nodes, leases, kube-node-lease, true",
        "system:nodes, leases, default, false",
        "system:nodes, pods, kube-system, false",
        "system:masters, leases, kube-system, false",
        "system:masters, leases, kube-node-lease, false"
    })
    void onlyNodesLeasesAreHeartbeats(
            String group, String plural, String namespace, boolean heartbeat)
            throws InterruptedException {
        var write = write(group, plural, namespace);
        for (int i = 0; i < 50; i++) {
            batching.await(write);
        }

        assertEquals(heartbeat ? 100 : 0, delayAt(1_000));
    }

    @Test
    void heartbeatsOfASmallClusterNeverWait() {
        assertEquals(0, arrive(9, 5_000, 60));
    }

    @Test
    void manyHeartbeatsLeaveTogetherWithinATenthOfASecond() {
        assertEquals(100, arrive(50, 5_000, 2));

        assertEquals(87, delayAt(7_013));
        assertEquals(9, delayAt(7_091));
    }

    @Test
    void burstDoesNotTakeAllSeats() {
        assertEquals(100, arrive(50, 5_000, 2));

        assertEquals(32, LongStream.range(0, 500).filter(_ -> delayAt(7_010) > 0).count());
    }

    @Test
    void pauseOrClockStepEndsTheWaiting() {
        assertEquals(100, arrive(50, 5_000, 2));
        assertEquals(0, delayAt(9_013));

        assertEquals(100, arrive(50, 10_000, 2));
        assertEquals(0, delayAt(3_013));
    }
}
