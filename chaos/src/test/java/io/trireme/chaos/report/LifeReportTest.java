package io.trireme.chaos.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaos.life.plan.Pair;
import io.trireme.chaos.life.plan.PairMatrix;
import io.trireme.chaos.life.plan.Plan;
import io.trireme.chaos.life.plan.PlanText;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

final class LifeReportTest {
    private static final Plan PLAN = PlanText.parse("round\nrestart\nkill on=1\npause on=2");
    private static final Pair PAIR = new Pair("restart", "kill");

    @TempDir private Path directory;

    private static RunResult life(Verdict... rounds) {
        var pairs = new PairMatrix();
        pairs.add(PAIR, 2);
        var summary =
                new LifeSummary(
                        PLAN,
                        PLAN.types(),
                        new TreeMap<>(Map.of("power-cut", "root")),
                        pairs,
                        new PairMatrix());
        return new RunResult(
                0,
                "a cluster",
                "a command",
                Instant.EPOCH,
                Duration.ofMinutes(1),
                Stream.of(rounds).map(verdict -> Results.scenario(0, verdict)).toList(),
                Optional.of(summary));
    }

    @Test
    void reportHasTheMatrixAndThePlan() throws IOException {
        Report.write(life(Verdict.PASSED), directory);
        String html = Files.readString(directory.resolve("index.html"));
        for (String text :
                List.of(
                        "1 of 2 possible pairs met",
                        "title=\"restart with kill\" class=\"passed\">2<",
                        "power-cut was left out: it needs root")) {
            assertTrue(html.contains(text), text);
        }
        assertEquals(PLAN, PlanText.parse(Files.readString(directory.resolve("plan.txt"))));
    }

    @Test
    void pairsOfEarlierReportsAddUp() throws IOException {
        Report.write(life(Verdict.PASSED), directory.resolve("monday"));
        Report.write(life(Verdict.PASSED), directory.resolve("tuesday"));
        assertEquals(4, LifeSummary.readPairs(directory).count(PAIR));
    }

    @Test
    void damagedReportIsNamed() throws IOException {
        Path file = Files.writeString(directory.resolve("report.json"), "{\"life\":");
        assertTrue(
                assertThrows(IOException.class, () -> LifeSummary.readPairs(directory))
                        .getMessage()
                        .startsWith(file + " is not a report"));
    }

    @Test
    void interruptedLifeDoesNotPass() {
        assertEquals(Verdict.NOT_RUN, life(Verdict.PASSED, Verdict.NOT_RUN).verdict());
    }
}
