package io.trireme.chaos.faults;

import io.trireme.chaos.cluster.SecondLane;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A client history through a power cut of all servers. */
@Tag("root")
@SecondLane
final class PowerCutIT {
    @RegisterExtension static final FaultCluster servers = FaultCluster.withPowerCutDisks();

    @Test
    void allLosePowerWhileTheLogIsFlushed() throws Exception {
        var cluster = servers.cluster();
        long seed = FaultScenario.seed();
        try (var scenario = FaultScenario.start("power-cut", cluster, seed)) {
            scenario.during(
                    "a power cut of all three and their restart",
                    () -> {
                        cluster.cutPower(cluster.servers(), seed);
                        cluster.startAll();
                    });
            scenario.judge();
        }
    }
}
