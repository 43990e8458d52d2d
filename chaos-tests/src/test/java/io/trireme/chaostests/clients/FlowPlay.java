package io.trireme.chaostests.clients;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.fail;

import io.trireme.chaostests.clients.Flow.Step;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * Plays one of the {@linkplain Flow flows} of {@code src/test/resources/flows}. What only asks is
 * asked until the answer is right; all else must be right at once.
 */
final class FlowPlay {
    private static final Path FLOWS = Path.of("src/test/resources/flows");
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofSeconds(1);

    private final String name;
    private final Flow flow;
    private final Workspace workspace;

    private FlowPlay(String name, Flow flow, Workspace workspace) {
        this.name = name;
        this.flow = flow;
        this.workspace = workspace;
    }

    /**
     * The names of all flows that begin so; the longest first, so that none is left to run alone
     * when the others are done.
     */
    static List<String> names(String prefix) throws IOException {
        try (var files = Files.list(FLOWS)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted(
                            Comparator.comparingLong((Path file) -> file.toFile().length())
                                    .reversed())
                    .map(file -> file.getFileName().toString())
                    .toList();
        }
    }

    static FlowPlay of(String name, Workspace workspace) throws IOException {
        var flow = Flow.read(FLOWS.resolve(name), workspace.name());
        for (var file : flow.files()) {
            workspace.file(file.name(), file.text());
        }
        return new FlowPlay(name, flow, workspace);
    }

    void steps() throws IOException, InterruptedException {
        play(flow.steps());
    }

    void clearing() throws IOException, InterruptedException {
        play(flow.clearing());
    }

    private void play(List<Step> steps) throws IOException, InterruptedException {
        for (Step step : steps) {
            if (step.isQuestion()) {
                await().atMost(LIMIT)
                        .pollDelay(Duration.ZERO)
                        .pollInterval(POLL)
                        .untilAsserted(() -> play(step));
            } else {
                play(step);
            }
        }
    }

    private void play(Step step) throws IOException, InterruptedException {
        var result = workspace.shell(step.command());
        if (result.exit() != step.exit() || !step.allows(result.out())) {
            fail(
                    "%s:%d: $ %s%n%s%nexit %d%n--- and not%n%s%nexit %d"
                            .formatted(
                                    name,
                                    step.line(),
                                    step.command(),
                                    result.out().strip(),
                                    result.exit(),
                                    String.join("\n", step.printed()),
                                    step.exit()));
        }
    }
}
