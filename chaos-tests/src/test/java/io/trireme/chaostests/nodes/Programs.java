package io.trireme.chaostests.nodes;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCommand;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A runner of programs in some namespaces.
 *
 * @param prefix the command that enters them; empty for the test's own
 */
record Programs(List<String> prefix) {
    static final Programs HOST = new Programs(List.of());

    private static final Duration LIMIT = Duration.ofMinutes(6);

    /** In the network namespace of a process, with the host's files and processes. */
    static Programs inNetworkOf(long pid) {
        return new Programs(List.of("nsenter", "--target=" + pid, "--net"));
    }

    /** Runs a program that must succeed, and returns its stripped output. */
    String output(String... command) throws IOException, InterruptedException {
        return run(command).requireSuccess().out().strip();
    }

    Result run(String... command) throws IOException, InterruptedException {
        try (var running = start(command)) {
            return running.await(LIMIT);
        }
    }

    RunningCommand start(String... command) throws IOException {
        return RunningCommand.start(
                Stream.concat(prefix.stream(), Stream.of(command)).toList(),
                Map.of("TRIREME_NO_BUILD", "1"),
                "");
    }
}
