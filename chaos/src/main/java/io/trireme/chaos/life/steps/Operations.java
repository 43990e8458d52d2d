package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.targets.Command;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** The commands that start an operation, which the cluster then carries out by itself. */
record Operations(Site site, Terminal terminal) {
    static final Duration TIMEOUT = Duration.ofMinutes(8);

    /** An administrator repeats a command that a fault has defeated. */
    private static final int ATTEMPTS_MAX = 3;

    private static final Duration REPEAT_PAUSE = Duration.ofSeconds(8);

    static Operations ofStep(Site site, StepContext context) {
        return new Operations(site, site.stepTerminal(context));
    }

    Command.Exit start(String words, String... paths) throws IOException, InterruptedException {
        return terminal.type(
                words
                        + " --yes --no-wait"
                        + (site.cluster().servers().size() < 3 ? " --allow-downtime" : ""),
                paths);
    }

    /** Starts an operation and follows it. One may be running even if the command has failed. */
    void run(String words, String... paths) throws IOException, InterruptedException {
        for (int attempt = 1;
                start(words, paths).code() != 0 && terminal.slip().isEmpty();
                attempt++) {
            terminal.context().end();
            if (attempt == ATTEMPTS_MAX) {
                return;
            }
            Thread.sleep(REPEAT_PAUSE);
        }
        follow(_ -> false);
    }

    /** Runs an operation that no fault disturbs, so that it must finish. */
    void complete(String words, String... paths) throws IOException, InterruptedException {
        Retries.require(() -> Terminal.requireSuccess(start(words, paths)));
        requireFinish();
    }

    /** Has the operation typed again after the round, unless the round's own attempt finishes. */
    void repeatIfDefeated(String words) throws IOException, InterruptedException {
        JsonNode before = last().path("id");
        site.repeats()
                .add(() -> {
                    JsonNode after = last();
                    if (after.path("id").equals(before) || !isFinished(after)) {
                        Retries.require(() -> Terminal.requireSuccess(start(words)));
                        // A setting that already has the value starts no operation.
                        if (!last().path("id").equals(after.path("id"))) {
                            requireFinish();
                        }
                    }
                });
    }

    private void requireFinish() throws IOException, InterruptedException {
        follow(_ -> false);
        JsonNode operation = last();
        Retries.expect(
                isFinished(operation), "an operation without faults did not finish: " + operation);
    }

    private JsonNode last() throws IOException, InterruptedException {
        var operation = new AtomicReference<JsonNode>();
        Retries.require(() -> operation.set(site.api().lastOperation()));
        return operation.get();
    }

    private static boolean isFinished(JsonNode operation) {
        return operation.at("/progress/phase").asString("").equals("FINISHED");
    }

    /** Waits until the operation ends, needs the administrator, or has come far enough. */
    void follow(Predicate<JsonNode> farEnough) throws IOException, InterruptedException {
        var shown = new AtomicReference<>("");
        Retries.require(
                TIMEOUT,
                () -> {
                    if (site.cluster().servers().stream()
                            .noneMatch(machine -> machine.server().hasGivenUp())) {
                        Optional<JsonNode> going =
                                site.api()
                                        .findActiveOperation()
                                        .filter(farEnough.or(Operations::isPaused).negate());
                        if (going.isPresent()) {
                            terminal.onEffect().run();
                            String step = going.get().path("step").asString("");
                            if (!shown.getAndSet(step).equals(step)) {
                                terminal.context().log("at the step: " + step);
                            }
                            throw new IOException("the operation does not end: " + going.get());
                        }
                        terminal.context().log(describe(site.api().lastOperation()));
                    }
                });
    }

    private static String describe(JsonNode operation) {
        String phase = operation.at("/progress/phase").asString("missing").toLowerCase(Locale.ROOT);
        String cause = operation.at("/progress/cause").asString("").replaceAll("\\s+", " ");
        return ("the last operation is " + phase + " " + cause).strip();
    }

    static boolean isPaused(JsonNode operation) {
        return operation.at("/progress/paused").asBoolean(false);
    }
}
