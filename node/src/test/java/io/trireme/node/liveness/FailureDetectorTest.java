package io.trireme.node.liveness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.net.InetAddresses;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** One detector while the members change. Its own node is number 0. */
final class FailureDetectorTest {
    private final FailureDetector detector = new FailureDetector(peer(0));
    private long now;

    @Test
    void newAgentMeetsALargeClusterAtAConstantRate() {
        detector.update(
                new Ring(IntStream.range(0, 5_000).mapToObj(FailureDetectorTest::peer).toList()));

        assertTrue(
                pass(190_000) <= FailureDetector.FIRST_PROBES_PER_TICK + FailureDetector.MONITORED);
        assertEquals(0, detector.unknownPeers());
        assertEquals(FailureDetector.MONITORED, pass(30_000));
    }

    @Test
    void suspicionOutlastsTheNodesMembershipForAWhile() {
        suspectNode2();

        detector.update(new Ring(List.of(peer(0), peer(1))));
        pass(29_000, peer(2));
        assertEquals(Set.of("node-2"), detector.suspectsToReport());

        pass(2_000, peer(2));
        assertEquals(Set.of(), detector.suspects());
    }

    @Test
    void nodeAtANewAddressIsUnknown() {
        suspectNode2();
        var moved = new Peer("node-2", InetAddresses.fromInteger(99));

        detector.update(new Ring(List.of(peer(0), peer(1), moved)));
        pass(10_000, moved);

        assertEquals(Set.of(), detector.suspects());
        assertEquals(1, detector.unknownPeers());
    }

    @Test
    void joiningNodeChangesNothingThatIsKnown() {
        suspectNode2();

        detector.update(new Ring(List.of(peer(0), peer(1), peer(2), peer(3))));

        assertEquals(Set.of("node-2"), detector.suspects());
        assertEquals(1, detector.unknownPeers());
    }

    @Test
    void probesThatCouldNotBeSentAreNoMisses() {
        detector.update(new Ring(List.of(peer(0), peer(1), peer(2))));
        pass(2_000);

        for (int second = 0; second < 10; second++) {
            detector.probesFailed(now);
            pass(1_000, peer(2));
        }

        assertEquals(Set.of(), detector.suspects());
    }

    private void suspectNode2() {
        detector.update(new Ring(List.of(peer(0), peer(1), peer(2))));
        pass(2_000);
        pass(2_000, peer(2));
        assertEquals(Set.of("node-2"), detector.suspects());
    }

    /** Returns the largest number of probes in one tick. */
    private int pass(long millis, Peer... silent) {
        int most = 0;
        for (long end = now + millis; now < end; now += detector.delayMillis()) {
            List<Peer> probes = detector.tick(now).probes();
            most = Math.max(most, probes.size());
            probes.stream()
                    .filter(peer -> !List.of(silent).contains(peer))
                    .forEach(peer -> detector.responded(peer, 1));
        }
        return most;
    }

    private static Peer peer(int number) {
        return new Peer("node-" + number, InetAddresses.fromInteger(number));
    }
}
