package io.trireme.chaostests.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** {@code trireme chaos run} with the scenarios of levels 5 and 6. The reports stay in target. */
@Tag("root")
final class HighestLevelsIT {
    private static final Duration LIMIT = Duration.ofMinutes(45);

    @Test
    @Tag("chaos")
    void clusterWithRealNodesReachesLevel6() throws Exception {
        Path report = Path.of("target", "chaos-level-6");

        String out = run(report, "--runtime=containerd");

        assertTrue(out.contains("This cluster reaches level 6."), out);
        assertTrue(out.contains("not a change of version"), out);
        JsonNode loss =
                JsonMapper.shared()
                        .readTree(report.resolve("report.json"))
                        .required("scenarios")
                        .valueStream()
                        .filter(scenario -> scenario.path("level").asInt() == 5)
                        .findFirst()
                        .orElseThrow();
        assertTrue(loss.requiredAt("/faults/0/outages/application/recovered").asBoolean());
        // Traffic leaves the node so soon that no request may fail. The replacement shows the loss.
        assertTrue(
                loss.requiredAt("/checks/1/summary").asString().startsWith("a new pod served"),
                loss::toString);
    }

    @Test
    @Tag("upgrade")
    void upgradeFromTheLastReleaseRaisesTheVersion() throws Exception {
        String out =
                run(
                        Path.of("target", "chaos-upgrade"),
                        "--upgrade-from=" + Release.require().script());

        assertTrue(out.contains("the cluster version rose from 3 to "), out);
    }

    private static String run(Path report, String option) throws IOException, InterruptedException {
        TriremeScript trireme = TriremeScript.require();
        var command =
                List.of(trireme.script().toString(), "chaos", "run", option, "--report=" + report);
        try (var running = RunningCommand.start(command, trireme.environment(), "")) {
            return running.await(LIMIT).requireSuccess().out();
        }
    }
}
