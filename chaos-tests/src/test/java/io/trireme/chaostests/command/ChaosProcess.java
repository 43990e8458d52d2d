package io.trireme.chaostests.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.TriremeScript;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A running {@code trireme chaos}. */
final class ChaosProcess {
    static final Duration LIMIT = Duration.ofMinutes(40);

    private final RunningCommand command;
    private final Path report;

    private ChaosProcess(RunningCommand command, Path report) {
        this.command = command;
        this.report = report;
    }

    /**
     * @param directory gets the report
     * @param variables added to the environment
     */
    static ChaosProcess start(Path directory, Map<String, String> variables, String... arguments)
            throws IOException {
        return start("run", directory.resolve("report"), variables, List.of(arguments));
    }

    static ChaosProcess start(
            String subcommand, Path report, Map<String, String> variables, List<String> arguments)
            throws IOException {
        // A shell's background job, as a build may be, would ignore SIGINT.
        var line = new ArrayList<>(List.of("env", "--default-signal=INT"));
        line.add(TriremeScript.require().script().toString());
        line.addAll(List.of("chaos", subcommand, "--report=" + report));
        line.addAll(arguments);
        var environment = new HashMap<>(variables);
        environment.put("TRIREME_NO_BUILD", "1");
        return new ChaosProcess(RunningCommand.start(line, environment, ""), report);
    }

    void signal(String name) throws IOException, InterruptedException {
        var kill = List.of("sh", "-c", "kill -s \"$@\"", "sh", name, Long.toString(command.pid()));
        try (var running = RunningCommand.start(kill, Map.of(), "")) {
            running.await(LIMIT).requireSuccess();
        }
    }

    void awaitLine(String text) throws InterruptedException {
        assertTrue(
                command.awaitLine(line -> line.contains(text), LIMIT).isPresent(),
                () -> "no \"" + text + "\" in " + command.lines());
    }

    /** Waits for the exit, and returns {@code report.json}. */
    JsonNode assertEnds(int code, String... texts) throws InterruptedException {
        Result result = command.await(LIMIT);
        System.out.println(result.out());
        assertEquals(code, result.exit(), result::describe);
        for (String text : texts) {
            assertTrue(result.out().contains(text), () -> text + "\n" + result.describe());
        }
        return JsonMapper.shared().readTree(report.resolve("report.json"));
    }
}
