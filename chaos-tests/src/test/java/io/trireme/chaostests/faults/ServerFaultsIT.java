package io.trireme.chaostests.faults;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.sun.security.auth.module.UnixSystem;

import io.trireme.chaostests.cluster.Alone;
import io.trireme.chaostests.machines.StoreCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/** One server half fails, is cut off or loses its data; the other two must go on. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Alone
final class ServerFaultsIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration STALLED = Duration.ofHours(1);

    private static final boolean ROOT = new UnixSystem().getUid() == 0;

    /** Only network faults need namespaces, so that any user can run those of the disk. */
    @RegisterExtension
    static final FaultCluster servers =
            ROOT ? FaultCluster.withAll() : FaultCluster.withFsyncDelays();

    private StoreCluster cluster;
    private String leader;

    @BeforeEach
    void findLeader() throws InterruptedException {
        cluster = servers.cluster();
        awaitServing(cluster.servers());
        leader = cluster.requireLeader();
    }

    @AfterEach
    void repair() throws IOException, InterruptedException {
        for (String server : cluster.servers()) {
            servers.fsync(server).set(Duration.ZERO);
            if (ROOT) {
                cluster.filterPeers(server);
            }
        }
    }

    @Test
    void leadersDiskStalls() throws Exception {
        assertYields(
                "stalled-leader",
                leader,
                "no disk sync has finished",
                () -> servers.fsync(leader).set(STALLED));
    }

    @Test
    @Tag("root")
    void leadersPeerPortIsFiltered() throws Exception {
        assertYields(
                "filtered-leader",
                leader,
                "calls to or from its peers",
                () -> cluster.filterPeers(leader, "tcp dport $raft drop"));
    }

    @Test
    @Tag("chaos")
    void followersDiskStalls() throws Exception {
        String follower = cluster.others(leader).getFirst();
        assertYields(
                "stalled-follower",
                follower,
                "no disk sync has finished",
                () -> servers.fsync(follower).set(STALLED));
    }

    @Test
    @Tag("chaos")
    void leadersDiskIsSlow() throws Exception {
        assertYields(
                "slow-leader",
                leader,
                "its disk takes",
                () -> servers.fsync(leader).set(Duration.ofMillis(900)));
    }

    @Test
    @Tag("chaos")
    @Tag("root")
    void leaderRefusesNewConnections() throws Exception {
        assertYields(
                "refusing-leader",
                leader,
                "calls to or from its peers",
                () ->
                        cluster.filterPeers(
                                leader, "tcp dport $raft tcp flags == syn reject with tcp reset"));
    }

    @Test
    @Tag("chaos")
    @Tag("root")
    void leaderLosesLargePackets() throws Exception {
        assertYields(
                "large-packets",
                leader,
                "calls to or from its peers",
                () -> cluster.filterPeers(leader, "ip length > 1400 drop"));
    }

    @Test
    @Tag("chaos")
    @Tag("root")
    void leaderLosesThreePacketsOfTen() throws Exception {
        assertYields(
                "lossy-leader",
                leader,
                "is unhealthy",
                () -> cluster.filterPeers(leader, "numgen random mod 10 < 3 drop"));
    }

    @Test
    @Tag("chaos")
    @Tag("root")
    void leaderGetsTwoPercentOfACore() throws Exception {
        try (var scenario = FaultScenario.start("starved-leader", cluster)) {
            try (var _ = cluster.limitCpu(leader, 2)) {
                scenario.during("the leader is starved", () -> {});
                await().atMost(LIMIT).until(() -> !cluster.requireLeader().equals(leader));
                awaitServing(cluster.others(leader));
            }
            awaitServing(cluster.servers());
            scenario.judge();
        }
    }

    @Test
    @Tag("chaos")
    void leaderWhoseDiskReturnsErrorsExits() throws Exception {
        try (var scenario = FaultScenario.start("failing-disk", cluster)) {
            scenario.during("each fsync fails", servers.fsync(leader)::fail);
            assertEquals(70, cluster.awaitEnd(leader, LIMIT).exit());
            repair();
            scenario.during("its restart", () -> servers.restart(leader));
            scenario.judge();
        }
    }

    @Test
    @Tag("chaos")
    void leaderStaysWhenAllDisksAreSlow() throws Exception {
        try (var scenario = FaultScenario.start("all-slow", cluster)) {
            for (String server : cluster.servers()) {
                servers.fsync(server).set(Duration.ofMillis(200));
            }
            scenario.awaitWrites(System.nanoTime());
            scenario.letRun(Duration.ofSeconds(10));
            assertEquals(leader, cluster.requireLeader());
            awaitServing(cluster.servers());
            repair();
            scenario.judge();
        }
    }

    @Test
    @Tag("root")
    void leaderIsCutOff() throws Exception {
        try (var scenario = FaultScenario.start("partition-full", cluster)) {
            scenario.during(
                    "the leader is cut off from both others",
                    () -> {
                        for (String other : cluster.others(leader)) {
                            cluster.cut(leader, other);
                            cluster.cut(other, leader);
                        }
                    });
            scenario.letRun(PartitionIT.LONGER_THAN_AN_ELECTION);
            assertNotEquals(leader, cluster.requireLeader());
            scenario.during("it is back", cluster::healAll);
            scenario.judge();
        } finally {
            cluster.healAll();
        }
    }

    /** Last, since a repair fails every other test. */
    @Test
    @Order(Integer.MAX_VALUE)
    void wipedServerThatStartsBeforeItsPeersIsRepaired() throws Exception {
        servers.allowRepairs();
        String victim = "server-3";
        await().atMost(LIMIT)
                .until(() -> !FaultCluster.mark(cluster.data(victim), "enrolled").isEmpty());
        cluster.kill(victim);
        cluster.wipe(victim);
        for (String other : cluster.others(victim)) {
            cluster.pause(other);
        }
        cluster.start(victim);
        await().atMost(LIMIT).until(() -> Files.exists(cluster.data(victim).resolve("state")));

        for (String other : cluster.others(victim)) {
            cluster.resume(other);
        }

        servers.awaitRepair(victim);
    }

    private void assertYields(String name, String sick, String cause, FaultScenario.Action fault)
            throws Exception {
        try (var scenario = FaultScenario.start(name, cluster);
                var report = cluster.report(sick)) {
            scenario.during("the fault", fault);

            await().atMost(LIMIT).until(report::rejection, rejection -> rejection.contains(cause));
            await().atMost(LIMIT).until(() -> !cluster.requireLeader().equals(sick));
            awaitServing(cluster.others(sick));
            scenario.awaitWrites(System.nanoTime());
            assertNotEquals(sick, cluster.requireLeader());

            repair();
            awaitServing(cluster.servers());
            scenario.judge();
        }
    }

    private void awaitServing(List<String> names) {
        for (String server : names) {
            try (var report = cluster.report(server)) {
                await(server + " serves").atMost(LIMIT).until(report::rejection, String::isEmpty);
            }
        }
    }
}
