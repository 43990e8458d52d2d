package io.trireme.store.ratis.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.health.Symptom;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Set;

class DifferingPeersTest {
    private long nanos;
    private final DifferingPeers peers = new DifferingPeers(() -> nanos);

    @Test
    void wrongHashExcludesForAWhileAndAForkForGood() {
        peers.hashCompared("a", true);
        peers.markForked("b");
        assertTrue(peers.excludes("a"));

        nanos += DifferingPeers.HASH_EXCLUSION.toNanos();

        assertFalse(peers.excludes("a"));
        assertTrue(peers.excludes("b"));
        assertEquals(Set.of("a", "b"), peers.symptoms().keySet());
        peers.hashCompared("a", true);
        assertTrue(peers.excludes("a"));
        peers.hashCompared("a", false);
        assertEquals(Set.of("b"), peers.symptoms().keySet());
    }

    @Test
    void wrongHashIsDamageUnlessTheHistoryHasForked() {
        peers.markForked("b");
        peers.hashCompared("a", true);
        peers.hashCompared("b", true);

        assertEquals(Map.of("a", Symptom.DAMAGED, "b", Symptom.DIFFERS), peers.symptoms());
    }
}
