package io.trireme.chaostests.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.nodes.Tutorial.Step;

import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The agreement of the tutorial with the steps that {@link TutorialIT} runs at night. */
final class TutorialPageTest {
    @Test
    void stepsTypeEveryCommandOfThePage() throws Exception {
        var typed = new ArrayList<String>();
        var tutorial =
                new Tutorial(
                        (_, command) -> {
                            typed.add(command);
                            return new Result(List.of(command), 0, "trireme join ADDRESS", "");
                        },
                        "s3://bucket");
        long commands = 0;

        for (Step step : Step.values()) {
            typed.clear();
            tutorial.type(step);
            commands += typed.size() / step.machines().size();
            for (String part : step.outputs().keySet()) {
                assertEquals(
                        1,
                        typed.stream().distinct().filter(line -> line.contains(part)).count(),
                        step + " expects output from one command with: " + part);
            }
        }

        tutorial.requireFinished();
        assertEquals(
                Files.readAllLines(Tutorial.PAGE).stream()
                        .filter(line -> line.matches("( {4}|\t)\\s*[^#\\s].*"))
                        .count(),
                commands,
                "the page has commands in a section without a step");
    }

    @Test
    void fencedBlocksHoldOnlyOutputThatTheStepsExpect() throws Exception {
        assertEquals(
                List.of(Tutorial.HEALTHY, Tutorial.DEGRADED),
                Pattern.compile("(?s)```(.*?)```")
                        .matcher(Files.readString(Tutorial.PAGE))
                        .results()
                        .map(block -> block.group(1).strip())
                        .toList());
    }
}
