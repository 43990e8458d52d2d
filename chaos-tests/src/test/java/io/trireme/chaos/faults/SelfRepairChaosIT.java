package io.trireme.chaos.faults;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Servers with damaged or lost data replace themselves, and no client loses a write. */
@Tag("chaos")
final class SelfRepairChaosIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @RegisterExtension static final FaultCluster servers = FaultCluster.withRepairs();

    @Test
    void repairUnderLoadSurvivesKills() throws Exception {
        var cluster = servers.cluster();
        String victim = "server-2";
        try (var scenario = FaultScenario.start("self-repair", cluster)) {
            scenario.during("kill -9", () -> cluster.kill(victim));
            FileDamage.flipBit(
                    FileDamage.youngest(
                            cluster.data(victim), name -> name.startsWith("log_inprogress")));
            for (String progress : List.of("stage=", "stage=JOINING", "stage=(PROMOTING|DONE)")) {
                cluster.start(victim);
                awaitRecord(victim, progress);
                cluster.kill(victim);
            }

            scenario.during(
                    "its repair",
                    () -> {
                        cluster.start(victim);
                        awaitRepair(victim);
                    });

            scenario.judge();
        }
    }

    @Test
    void wipedServerThatStartsBeforeItsPeersIsRepaired() throws Exception {
        var cluster = servers.cluster();
        String victim = "server-3";
        await().atMost(LIMIT).until(() -> Files.exists(cluster.data(victim).resolve("enrolled")));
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

        awaitRepair(victim);
    }

    private static void awaitRepair(String server) throws IOException, InterruptedException {
        awaitRecord(server, "stage=DONE");
        servers.cluster().awaitReady(List.of(server));
        try (var report = servers.cluster().report(server)) {
            assertTrue(report.lastRepair().isAfter(Instant.EPOCH));
        }
        try (var peer = servers.cluster().report("server-1")) {
            await().atMost(LIMIT)
                    .until(() -> peer.clusterStatus().contains(server + " began a self-repair"));
        }
        assertTrue(servers.repairedServers().contains(server));
    }

    private static void awaitRecord(String server, String start) {
        Path record = servers.cluster().data(server).resolve("repair");
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(10))
                .failFast(server + " exited", () -> !servers.cluster().isRunning(server))
                .until(
                        () ->
                                Files.exists(record)
                                        && Files.readString(record).matches("(?s)" + start + ".*"));
    }
}
