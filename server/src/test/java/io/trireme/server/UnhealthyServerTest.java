package io.trireme.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.config.store.FixedMembers;
import io.trireme.operations.status.OwnHealth;
import io.trireme.operations.status.StoreReadiness;
import io.trireme.store.Members;
import io.trireme.store.health.Health;
import io.trireme.store.health.Symptom;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Readiness, endpoints and metrics while the disk of s2 is stalled. */
final class UnhealthyServerTest {
    private static final String CAUSE = "no disk sync has finished for 4 s";

    private static Health seenBy(String self, boolean othersCanServe) {
        return new Health(
                self,
                new TreeMap<>(Map.of("s2", new Symptom(Symptom.Kind.DISK, CAUSE))),
                othersCanServe);
    }

    @Test
    void itIsUnreadyOnlyIfOthersCanServe() {
        try (var store = new InMemoryStore()) {
            assertEquals(
                    Map.of("etcd", CAUSE),
                    new StoreReadiness(store, () -> seenBy("s2", true)).checks());
            assertEquals(
                    Map.of("etcd", ""),
                    new StoreReadiness(store, () -> seenBy("s2", false)).checks());
        }
    }

    @Test
    void aLongStallMakesItUnreadyWithoutOthers() {
        var stalled = new Health("s2", seenBy("s2", false).unhealthy(), false, true);
        try (var store = new InMemoryStore()) {
            assertEquals(Map.of("etcd", CAUSE), new StoreReadiness(store, () -> stalled).checks());
        }
    }

    @Test
    void itLeavesTheEndpointsOnlyIfOthersCanServe() {
        assertEquals(Set.of("s2"), UnhealthyEndpoints.plan(seenBy("s2", true), () -> false));
        assertEquals(Set.of(), UnhealthyEndpoints.plan(seenBy("s2", false), () -> true));
    }

    @Test
    void ofTheOthersOnlyTheRaftLeaderRemovesIt() {
        assertEquals(Set.of("s2"), UnhealthyEndpoints.plan(seenBy("s1", false), () -> true));
        assertEquals(Set.of(), UnhealthyEndpoints.plan(seenBy("s1", false), () -> false));
    }

    @Test
    void metricNamesItAndTheCause() {
        var members =
                new FixedMembers(
                        Stream.of("s1", "s2")
                                .map(name ->
                                        new Members.Member(
                                                name, name + ":2380", Optional.empty(), false))
                                .toList());

        String text =
                PrometheusText.of(
                        new LabelledMetrics(),
                        new MetricRegistry(),
                        List.of(new OwnHealth(() -> seenBy("s1", false), members)));

        assertEquals(
                List.of("trireme_server_unhealthy{member=\"s2\",cause=\"disk\"} 1"),
                text.lines()
                        .filter(line ->
                                line.startsWith("trireme_server_unhealthy") && !line.endsWith(" 0"))
                        .toList());
    }
}
