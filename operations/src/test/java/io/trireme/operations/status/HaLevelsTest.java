package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;
import java.util.Set;

final class HaLevelsTest {
    private static final NodeCounts NODES = new NodeCounts(3, 3, 3, 3);

    /** The flags: b for backups, f for fast failover, u for upgradable, r for renewable. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # flags | voters | tolerated | servers | schedulers | nodes | level | the next needs
                    r       | 1 | 0 | 1 | 1 | 0 | 0 | scheduled backups
                    fr      | 3 | 1 | 3 | 3 | 3 | 0 | scheduled backups
                    br      | 1 | 0 | 1 | 1 | 0 | 1 | three voting store members, and has 1
                    bfr     | 2 | 0 | 3 | 3 | 3 | 1 | three voting store members, and has 2
                    bfr     | 3 | 0 | 2 | 2 | 3 | 1 | one healthy store member more
                    bfr     | 5 | 0 | 3 | 3 | 3 | 1 | one healthy store member more
                    bfr     | 3 | 1 | 2 | 2 | 3 | 2 | three ready API servers, and has 2
                    bfr     | 3 | 1 | 3 | 1 | 3 | 3 | two ready servers that run
                    bfr     | 3 | 1 | 3 | 3 | 1 | 4 | two ready nodes that run containers, and has 1
                    br      | 5 | 1 | 4 | 4 | 2 | 4 | node-failover: fast
                    bf      | 3 | 1 | 3 | 3 | 2 | 5 | the CA keys
                    bfr     | 3 | 1 | 3 | 2 | 2 | 6 |
                    """)
    void levelIsTheHighestThatIsMetWithAllBelow(
            String flags,
            int voters,
            int tolerated,
            int servers,
            int schedulers,
            int nodes,
            int level,
            String needs) {
        var levels =
                HaLevels.of(
                        new HaLevels.Facts(
                                flags.contains("b"),
                                true,
                                true,
                                voters,
                                tolerated,
                                servers,
                                schedulers,
                                nodes,
                                flags.contains("f"),
                                flags.contains("r")));

        assertEquals(level, levels.reached());
        for (var one : levels.levels()) {
            assertEquals(one.level() <= level, one.needs().isEmpty(), one::toString);
        }
        assertEquals(needs != null, levels.next().isPresent());
        levels.next()
                .ifPresent(next ->
                        assertTrue(
                                next.startsWith("Level %d needs %s".formatted(level + 1, needs)),
                                next));
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, false, 0",
        "true, false, false, 1",
        "false, true, true, 1",
        "false, true, false, 0",
        "false, false, true, 0"
    })
    void onlyServerNeedsACopyAwayFromItsDisk(
            boolean apart, boolean archiveApart, boolean uploading, int level) {
        var cluster = new TestView();
        cluster.servers.keySet().retainAll(List.of("s1"));
        cluster.server("s1").backups =
                new ServerReport.Backups(
                        true,
                        false,
                        Optional.of(TestView.START),
                        Optional.empty(),
                        Optional.of(new ServerReport.Copies(apart, archiveApart, uploading)));

        assertEquals(level, levels(cluster, false).reached());
    }

    @Test
    void anotherServerIsACopyOnlyWhileItResponds() {
        var cluster = withBackup();
        cluster.server("s3").contact = ServerView.Contact.REFUSED;
        assertEquals(1, levels(cluster, false).reached());

        cluster.server("s2").contact = ServerView.Contact.SILENT;
        assertTrue(levels(cluster, false).next().orElseThrow().startsWith("Level 1 needs a copy"));
    }

    @Test
    void serversOfOneMachineAreCopiesOnlyInALocalCluster() {
        var cluster = withBackup();
        cluster.servers.values().forEach(server -> server.host = Optional.of("192.0.2.1"));

        assertEquals(0, levels(cluster, false).reached());
        assertEquals(4, levels(cluster, true).reached());
    }

    @Test
    void levelThreeNeedsOneAddressOnEveryServerThatReportsOnIt() {
        var cluster = withBackup();
        cluster.server("s1").oneAddress = Optional.of(true);
        assertEquals(4, levels(cluster, false).reached());

        cluster.server("s3").oneAddress = Optional.of(false);
        assertTrue(
                levels(cluster, false)
                        .next()
                        .orElseThrow()
                        .startsWith("Level 3 needs one address"));
    }

    private static HaLevels levels(TestView cluster, boolean local) {
        return HaLevels.of(HaLevels.Facts.of(cluster.view(), NODES, local));
    }

    @Test
    void onlyLevelFiveClaimsToSurviveALostMachine() {
        var levels =
                HaLevels.of(new HaLevels.Facts(true, true, true, 1, 0, 1, 1, 0, false, true))
                        .levels();

        assertEquals("survives data loss, by a backup", levels.get(1).name());
        assertEquals("survives the loss of a machine", levels.get(5).name());
    }

    @Test
    void levelsAboveAnUnmetOneNeedIt() {
        var cluster = withBackup();
        cluster.server("s3").contact = ServerView.Contact.REFUSED;

        var levels = HaLevels.of(HaLevels.Facts.of(cluster.view(), NODES, false)).levels();

        assertEquals(Optional.of("Level 4 needs level 2."), levels.get(4).needs());
        assertEquals(Optional.of("Level 6 needs level 2."), levels.get(6).needs());
    }

    @Test
    void everyServerNeedsFastFailover() {
        var cluster = withBackup();
        cluster.servers.values().forEach(server -> server.fastFailover = true);
        assertEquals(6, HaLevels.of(HaLevels.Facts.of(cluster.view(), NODES, false)).reached());

        cluster.server("s3").fastFailover = false;
        assertEquals(4, HaLevels.of(HaLevels.Facts.of(cluster.view(), NODES, false)).reached());
    }

    @Test
    void nodeWhoseLossWouldDoHarmKeepsTheClusterAtLevelFour() {
        var facts = new HaLevels.Facts(true, true, true, 3, 1, 3, 3, 3, true, true);

        var levels = HaLevels.of(facts, Optional.of("a second replica"));

        assertEquals(4, levels.reached());
        assertEquals(Optional.of("Level 5 needs a second replica."), levels.next());
    }

    @Test
    void machineEndsTheQuorumIfItHasTwoServersOrAnotherIsDown() {
        var cluster = new TestView();
        assertEquals(
                new QuorumLoss(List.of("s1"), 3, 2, 2, true),
                QuorumLoss.of(cluster.view(), Set.of("s1")));
        assertFalse(QuorumLoss.of(cluster.view(), Set.of("s1", "s2")).survives());

        cluster.server("s3").contact = ServerView.Contact.REFUSED;

        assertFalse(QuorumLoss.of(cluster.view(), Set.of("s1")).survives());
        assertTrue(QuorumLoss.of(cluster.view(), Set.of("s3")).survives());
        assertTrue(QuorumLoss.of(cluster.view(), Set.of("worker")).survives());
    }

    private static TestView withBackup() {
        var cluster = new TestView();
        cluster.server("s1").backups = TestView.backups(true, false, Optional.of(TestView.START));
        return cluster;
    }
}
