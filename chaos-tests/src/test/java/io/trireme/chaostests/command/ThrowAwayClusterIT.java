package io.trireme.chaostests.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.trireme.chaostests.cluster.SecondLane;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** {@code trireme chaos run} without a target. */
@SecondLane
final class ThrowAwayClusterIT {
    @TempDir private Path directory;
    @TempDir private Path temporary;

    private ChaosProcess run(String serverOptions, String... arguments) throws IOException {
        return ChaosProcess.start(
                directory,
                Map.of(
                        "TRIREME_JAVA_OPTIONS",
                        "-Djava.io.tmpdir=" + temporary,
                        "TRIREME_SERVER_JAVA_OPTIONS",
                        "-XX:TieredStopAtLevel=1 " + serverOptions),
                arguments);
    }

    static void assertNothingIsLeft(Path temporary) throws IOException {
        try (var files = Files.newDirectoryStream(temporary, "trireme-chaos-*")) {
            files.forEach(file -> fail(file + " is left"));
        }
        assertEquals(
                List.of(),
                ProcessHandle.allProcesses()
                        .flatMap(process -> process.info().commandLine().stream())
                        .filter(line -> line.contains(temporary.toString()))
                        .toList());
    }

    @Test
    @Tag("chaos")
    void singleServerReachesLevel1() throws Exception {
        run("", "--servers=1")
                .assertEnds(
                        0,
                        "This cluster reaches level 1.",
                        "Level 2 was not run: it needs three servers");

        assertNothingIsLeft(temporary);
    }

    @Test
    void plantedLostWriteFailsTheRun() throws Exception {
        JsonNode report =
                run(LostWriteAgent.install(directory), "restart", "--servers=1")
                        .assertEnds(
                                1,
                                "restart-counter-1: the acknowledged write of 3 was lost",
                                "This run proves no level.");

        assertEquals(1, report.requiredAt("/scenarios/0/operations/lost").asInt());
        assertTrue(Files.exists(directory.resolve("report/logs/server-1.log")));
        assertNothingIsLeft(temporary);
    }

    @Test
    @Tag("chaos")
    void defaultRunReachesLevel4() throws Exception {
        JsonNode report = run("").assertEnds(0, "This cluster reaches level 4.");

        assertEquals("passed", report.required("verdict").asString());
        assertNothingIsLeft(temporary);
    }

    @Test
    @Tag("chaos")
    @Tag("root")
    void statefulFailoverHasOneWriterAtATime() throws Exception {
        run("", "stateful-failover", "--runtime=containerd")
                .assertEnds(
                        0,
                        "1 passed, 0 failed, 0 not run",
                        "s after a stopped agent",
                        "s after a power cut");

        assertNothingIsLeft(temporary);
    }

    @Test
    @Tag("chaos")
    @Tag("root")
    void greyFailuresAndAPowerCutPass() throws Exception {
        run("", "link-half-open", "disk-stall", "disk-slow", "power-cut", "--runtime=containerd")
                .assertEnds(0, "4 passed, 0 failed, 0 not run", "no disk sync has finished");

        assertNothingIsLeft(temporary);
    }

    @Test
    @Tag("chaos")
    void namedScenarioThatDoesNotApplyIsNotASuccess() throws Exception {
        run("", "restart", "store-kill", "--servers=1")
                .assertEnds(3, "restart passed", "store-kill not run: it needs three servers");
    }

    @Test
    @Tag("chaos")
    void sigtermDeletesTheCluster() throws Exception {
        var run = run("", "--servers=1");
        run.awaitLine("kill every server: server-1");

        run.signal("TERM");

        run.assertEnds(143, "interrupted");
        assertNothingIsLeft(temporary);
    }
}
