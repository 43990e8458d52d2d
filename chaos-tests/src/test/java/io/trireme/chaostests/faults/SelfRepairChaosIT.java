package io.trireme.chaostests.faults;

import io.trireme.chaos.disk.FileDamage;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;

/** A server with damaged data replaces itself, and no client loses a write. */
@Tag("chaos")
final class SelfRepairChaosIT {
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
                servers.awaitRepairRecord(victim, progress);
                cluster.kill(victim);
            }

            scenario.during(
                    "its repair",
                    () -> {
                        cluster.start(victim);
                        servers.awaitRepair(victim);
                    });

            scenario.judge();
        }
    }
}
