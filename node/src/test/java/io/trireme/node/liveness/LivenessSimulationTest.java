package io.trireme.node.liveness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.node.liveness.SimulatedCluster.Machine;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;

/** Whole clusters of failure detectors in virtual time. {@code -Dsim.seed} picks other runs. */
final class LivenessSimulationTest {
    private static final long SEED = Long.getLong("sim.seed", 1);

    /** Of the 3 s, this leaves 200 ms for the proxy's transaction. */
    private static final long DETECTION_MILLIS_MAX = 2_800;

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 50, 5_000})
    void everyNodeLearnsOfADeathInTimeAtACostThatDoesNotGrow(int size) {
        var cluster = new SimulatedCluster(size, SEED);
        cluster.resetCounts();
        cluster.run(6_000);
        assertEquals(10 * Math.min(3, size - 1), most(cluster, machine -> machine.probes));
        assertEquals(0, most(cluster, machine -> machine.datagrams));
        assertEquals(List.of(), reporters(cluster));

        cluster.resetCounts();
        cluster.loss = 0.001;
        cluster.machine(1).powered = false;
        long millis = cluster.runUntilSuspected(1);

        System.out.printf("%d nodes: all suspect the dead one after %d ms%n", size, millis);
        assertTrue(millis <= DETECTION_MILLIS_MAX, millis + " ms");
        assertEquals(Math.min(3, size - 1), reporters(cluster).size());
        assertEquals(cluster.names(1), cluster.everSuspected());
        assertTrue(most(cluster, machine -> machine.probes) <= 80);
        assertTrue(most(cluster, machine -> machine.datagrams) <= 6 * Ring.FANOUT);

        cluster.machine(1).powered = true;
        assertTrue(cluster.runUntilSuspected() >= 2_400);
        assertEquals(List.of(), reporters(cluster));
    }

    @Test
    void deathsAreFoundInTimeWhateverThePhaseOfTheProbes() {
        for (long seed = SEED; seed < SEED + 30; seed++) {
            var cluster = new SimulatedCluster(100, seed);
            cluster.machine(7).powered = false;
            cluster.machine(60).powered = false;
            assertTrue(cluster.runUntilSuspected(7, 60) <= DETECTION_MILLIS_MAX, "seed " + seed);
        }
    }

    @Test
    void nodeThatDiesWithAllItsMonitorsIsFoundAndReportedToo() {
        var cluster = new SimulatedCluster(50, SEED);
        List.of(10, 11, 12, 13).forEach(number -> cluster.machine(number).powered = false);

        assertTrue(cluster.runUntilSuspected(10, 11, 12, 13) <= 2 * DETECTION_MILLIS_MAX);
        cluster.run(1_000);
        assertEquals(List.of(7, 8, 9), reporters(cluster));
        assertEquals(cluster.names(10, 11, 12, 13), cluster.machine(7).detector.suspectsToReport());
    }

    @Test
    void lossOfAZoneCostsNoAgentMoreThanItsLimit() {
        var cluster = new SimulatedCluster(300, SEED);
        for (int number = 0; number < 300; number += 3) {
            cluster.machine(number).powered = false;
        }
        cluster.run(4_000);

        assertTrue(
                most(cluster, one -> one.detector.suspects().size())
                        <= FailureDetector.WATCHED_MAX);
        for (int number = 0; number < 300; number += 3) {
            String name = cluster.ring.at(number).name();
            assertEquals(
                    3,
                    cluster.powered().stream()
                            .filter(one -> one.detector.suspectsToReport().contains(name))
                            .count());
        }
    }

    @Test
    void liesTakeNoNodeOutAndDoNotHideADeath() {
        var cluster = new SimulatedCluster(100, SEED);
        cluster.machine(50).powered = false;
        for (int round = 0; round < 28; round++) {
            for (Machine receiver : cluster.powered()) {
                cluster.machines.forEach(one -> receiver.receiveHint("liar", one.peer.name()));
                receiver.receiveHint("liar", "no-such-node");
            }
            cluster.run(100);
        }

        assertEquals(0, cluster.runUntilSuspected(50));
        assertEquals(cluster.names(50), cluster.everSuspected());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 50})
    void nodeThatIsCutOffBlamesNobodyAlsoWhenItsPeersReturnOneByOne(int size) {
        var cluster = new SimulatedCluster(size, SEED);
        cluster.blocked = (from, to) -> from == 0 || to == 0;
        cluster.run(10_000);
        assertTrue(cluster.machine(0).detector.isCutOff());

        cluster.blocked = (from, to) -> from == 0 && to != 1;
        cluster.run(1_500);
        cluster.blocked = (_, _) -> false;
        cluster.run(5_000);

        assertFalse(cluster.machine(0).detector.isCutOff());
        assertEquals(Set.of(), cluster.machine(0).everSuspected);
    }

    @Test
    void onlyPeerIsSuspectedIfTheControlPlaneResponds() {
        var cluster = new SimulatedCluster(2, SEED);
        cluster.controlPlaneUp = true;
        cluster.machine(1).powered = false;

        assertTrue(cluster.runUntilSuspected(1) <= DETECTION_MILLIS_MAX);
    }

    @Test
    void portThatIsClosedEverywhereLeadsToNoSuspicion() {
        var cluster = new SimulatedCluster(3, SEED);
        cluster.controlPlaneUp = true;
        cluster.blocked = (_, _) -> true;
        cluster.run(10_000);

        assertEquals(Set.of(), cluster.everSuspected());
    }

    @Test
    void peerThatNeverRespondedIsUnknownUntilItDoes() {
        var cluster = new SimulatedCluster(10, SEED, (_, to) -> to == 1);
        cluster.machine(5).sendHint(cluster.ring.at(1).name());
        cluster.run(30_000);
        assertEquals(Set.of(), cluster.everSuspected());
        assertEquals(1, cluster.machine(0).detector.unknownPeers());

        cluster.blocked = (_, _) -> false;
        cluster.run(12_000);
        cluster.machine(1).powered = false;
        assertTrue(cluster.runUntilSuspected(1) <= DETECTION_MILLIS_MAX);
    }

    @Test
    void pausedAgentIsNotSuspectedAndSuspectsNobody() {
        var cluster = new SimulatedCluster(5, SEED);
        for (int pause = 100; pause < 20_000; pause += pause / 3) {
            cluster.machine(0).agentPausedUntil = cluster.now() + pause;
            cluster.run(pause + 250L);
        }

        assertEquals(Set.of(), cluster.everSuspected());
    }

    @Test
    void lossyNetworkLeadsToNoSuspicion() {
        var cluster = new SimulatedCluster(10, SEED);
        cluster.loss = 0.01;
        cluster.run(30 * 60_000);

        assertEquals(Set.of(), cluster.everSuspected());
    }

    @Test
    void distantPeersCauseNoHintsOnceTheirLatencyIsKnown() {
        var cluster = new SimulatedCluster(30, SEED);
        cluster.latencyMillis = 150;
        cluster.run(10_000);
        cluster.resetCounts();
        cluster.run(10_000);

        assertEquals(0, most(cluster, machine -> machine.datagrams));
        assertEquals(Set.of(), cluster.everSuspected());
    }

    @Test
    void nodeThatFlapsStaysOutLongerEachTime() {
        var cluster = new SimulatedCluster(3, SEED);
        for (long least : List.of(2_400L, 5_400L, 11_400L, 23_400L, 23_400L)) {
            cluster.machine(1).powered = false;
            var _ = cluster.runUntilSuspected(1);
            cluster.machine(1).powered = true;
            long millis = cluster.runUntilSuspected();
            assertTrue(millis >= least && millis <= least + 2_000, millis + " ms");
        }
    }

    private static int most(SimulatedCluster cluster, ToIntFunction<Machine> count) {
        return cluster.machines.stream().mapToInt(count).max().orElseThrow();
    }

    /** The nodes that would write to the API. */
    private static List<Integer> reporters(SimulatedCluster cluster) {
        return cluster.powered().stream()
                .filter(machine -> !machine.detector.suspectsToReport().isEmpty())
                .map(machine -> machine.number)
                .toList();
    }
}
