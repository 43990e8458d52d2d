package io.trireme.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.report.Problem;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

final class RunningBuildTest {
    private static final RunningBuild NEW = new RunningBuild("new", "new");

    private static List<String> warningsWith(RunningBuild third) {
        return RunningBuild.warnings(new TreeMap<>(Map.of("a", NEW, "b", NEW, "c", third))).stream()
                .map(Problem::text)
                .toList();
    }

    @Test
    void equalAndUnknownBuildsGiveNoWarning() {
        assertEquals(List.of(), warningsWith(NEW));
        assertEquals(List.of(), warningsWith(new RunningBuild("", "")));
        assertEquals(Optional.empty(), NEW.findJoinWarning(""));
        assertEquals(Optional.empty(), NEW.findJoinWarning("new"));
    }

    @Test
    void serverWithThePreviousBuildIsNamed() {
        var old = new RunningBuild("old", "old");

        assertEquals(
                List.of(
                        "the servers run different builds (new on a, b; old on c); run `trireme upgrade apply NEWEST_PACKAGE`"),
                warningsWith(old));
        assertTrue(old.findJoinWarning("new").orElseThrow().contains("has build old"));
    }

    @Test
    void serverThatWasNotRestartedIsNamed() {
        assertTrue(
                warningsWith(new RunningBuild("new", "newer"))
                        .getFirst()
                        .startsWith("c runs build new, but newer is installed"));
    }

    @Test
    void packagesOfOneCommitGiveNoWarning() {
        var later = new RunningBuild("20270101120000.new", "20270101120000.new");

        assertEquals(List.of(), warningsWith(later));
        assertEquals(Optional.empty(), later.findJoinWarning("20270101110000.new"));
    }
}
