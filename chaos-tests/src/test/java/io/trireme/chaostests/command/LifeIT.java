package io.trireme.chaostests.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.upgrade.Release;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * {@code trireme chaos life}. The reports, with the logs of a failure, stay in {@code
 * target/lives}.
 */
@Tag("root")
@Tag("chaos")
final class LifeIT {
    private static final Path REPORTS = Path.of("target/lives").toAbsolutePath();

    @TempDir private Path temporary;

    private ChaosProcess start(String name, List<String> arguments) throws IOException {
        return ChaosProcess.start(
                "life",
                REPORTS.resolve(name),
                Map.of(
                        "TRIREME_JAVA_OPTIONS",
                        "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + temporary),
                arguments);
    }

    private String replay(String plan) throws IOException {
        return "--replay=" + Files.writeString(temporary.resolve("plan.txt"), plan);
    }

    @AfterEach
    void nothingIsLeft() throws IOException {
        ThrowAwayClusterIT.assertNothingIsLeft(temporary);
    }

    @Test
    void rotationSurvivesAPowerCutOfAllServersAndALostBucket() throws Exception {
        String plan =
                """
                servers 3
                round
                  rotate-ca
                  bucket-down at=3s for=4s
                  power-cut on=1,2,3 at=5s for=1s
                """;
        start("short", List.of(replay(plan)))
                .assertEnds(
                        0,
                        "power-cut: begins",
                        "restoring round 1",
                        "round 1 passed",
                        "Every invariant held");
    }

    @Test
    void sigintDuringFaultsDeletesTheCluster() throws Exception {
        var life =
                start(
                        "interrupted",
                        List.of(
                                replay(
                                        "servers 1\nround\ndisk-slow on=1 for=600s\npause on=1 at=1s for=600s")));
        life.awaitLine("pause: begins");
        life.signal("INT");
        assertEquals("not-run", life.assertEnds(130, "interrupted").required("verdict").asString());
    }

    @ParameterizedTest
    @EnabledIfSystemProperty(
            named = "life.seed",
            matches = "\\d+",
            disabledReason = "the nightly step life runs it")
    @CsvSource({
        "1, 1, hollow, false",
        "2, 3, hollow, true",
        "3, 3, containerd, false",
        "4, 5, hollow, false"
    })
    void newSeedPasses(int number, int servers, String runtime, boolean upgrade) throws Exception {
        long seed = Long.getLong("life.seed") + number;
        var arguments =
                new ArrayList<>(
                        List.of(
                                "--seed=" + seed,
                                "--servers=" + servers,
                                "--runtime=" + runtime,
                                "--minutes=15",
                                "--earlier=" + Files.createDirectories(REPORTS)));
        if (upgrade) {
            arguments.add("--upgrade-from=" + Release.require().script());
        }
        start("seed-" + seed + "-" + number, arguments).assertEnds(0, "Every invariant held");
    }
}
