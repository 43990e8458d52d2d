package io.trireme.chaos.targets;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The {@code trireme} script of a checkout or a package. */
public record Launcher(Path script) {
    /** Several JVMs that start at once on a busy machine take longer than the default. */
    static final String WAIT = "--wait=300";

    private static final Duration TIMEOUT = Duration.ofMinutes(6);

    public Launcher {
        script = script.toAbsolutePath();
    }

    /**
     * Runs a command on a local cluster.
     *
     * @param command such as {@code store member add}
     * @throws NotRunException if it cannot be started or times out
     */
    public Command.Exit run(Path cluster, String command, String... options) {
        return command(
                        Map.of(),
                        command,
                        Stream.concat(
                                        Stream.of("--dir=" + cluster.toAbsolutePath()),
                                        Stream.of(options))
                                .toList())
                .run();
    }

    /** A command that has not been started. */
    public Command command(Map<String, String> variables, String command, List<String> options) {
        var arguments = new ArrayList<>(List.of(script.toString()));
        arguments.addAll(List.of(command.split(" ")));
        arguments.addAll(options);
        var environment = new TreeMap<>(variables);
        environment.put("TRIREME_NO_BUILD", "1");
        return new Command(
                "trireme " + command,
                arguments,
                environment,
                Path.of("").toAbsolutePath(),
                TIMEOUT);
    }
}
