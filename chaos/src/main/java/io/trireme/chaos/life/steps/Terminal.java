package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.scenario.ScenarioFailure;
import io.trireme.chaos.targets.Command;
import io.trireme.chaos.targets.Directories;
import io.trireme.chaos.targets.LocalMachine;
import io.trireme.chaos.targets.LocalMachines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The administrator's terminal. It runs the build that the cluster has installed, and keeps each
 * command's output with the cluster's logs.
 *
 * @param onEffect runs when a command prints something or uses the network, and so has got past the
 *     start of its JVM
 */
record Terminal(
        LocalMachines cluster, StepContext context, Runnable onEffect, Optional<Slip> slip) {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int SIGNAL_EXIT_MIN = 128;

    /** An accident in typing a command. */
    interface Slip {
        Command.Exit type(Line line) throws IOException, InterruptedException;
    }

    /** A command line that can be entered several times. */
    interface Line {
        Running enter() throws IOException, InterruptedException;
    }

    /** A command that has been entered. */
    record Running(
            Terminal terminal, Command command, Process process, Path output, long startNanos)
            implements AutoCloseable {
        /** Kills the command, which Ctrl-C does not reach. */
        @Override
        public void close() {
            process.destroyForcibly();
        }

        /** Returns when the command has printed something, or has ended. */
        void awaitOutput() throws IOException, InterruptedException {
            while (Files.size(output) == 0 && !process.waitFor(POLL)) {
                requireInTime();
                if (usesNetwork()) {
                    terminal.onEffect.run();
                }
            }
            if (Files.size(output) > 0) {
                terminal.onEffect.run();
            }
        }

        Command.Exit await() throws IOException, InterruptedException {
            try {
                awaitOutput();
                while (!process.waitFor(POLL)) {
                    requireInTime();
                }
            } finally {
                process.destroyForcibly();
            }
            var exit = new Command.Exit(command.name(), process.exitValue(), Command.tail(output));
            terminal.context.log(exit.code() == 0 ? exit.name() : exit.describe());
            Files.writeString(
                    terminal.cluster.directory().resolve("logs/commands.log"),
                    "%s exit %d: %s%n%s%n"
                            .formatted(
                                    Instant.now(),
                                    exit.code(),
                                    String.join(" ", command.arguments()),
                                    exit.output()),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
            Files.delete(output);
            return exit;
        }

        /** Whether the command has exited with an error of its own, and not through a signal. */
        private boolean hasFailed() {
            return process.exitValue() != 0 && process.exitValue() < SIGNAL_EXIT_MIN;
        }

        /** A command may wait for a server for a long time before it prints anything. */
        private boolean usesNetwork() {
            try {
                for (Path file : Directories.list(Path.of("/proc/" + process.pid(), "fd"))) {
                    if (Files.readSymbolicLink(file).toString().contains("[eventpoll]")) {
                        return true;
                    }
                }
            } catch (IOException _) {
                // It has just closed a file, or exited.
            }
            return false;
        }

        private void requireInTime() {
            if (System.nanoTime() - startNanos > command.timeout().toNanos()) {
                process.destroyForcibly();
                throw new ScenarioFailure(command.name() + " hangs");
            }
        }
    }

    /**
     * Types a command for the whole cluster.
     *
     * @param words separated by single spaces
     * @param paths further arguments, which may contain spaces
     */
    Command.Exit type(String words, String... paths) throws IOException, InterruptedException {
        return typeHere(command(words, paths, "--dir=" + cluster.directory()));
    }

    private Command.Exit typeHere(Command command) throws IOException, InterruptedException {
        return type(() -> {
            Path output = newOutput();
            return new Running(this, command, command.start(output), output, System.nanoTime());
        });
    }

    /** Types a command on one machine, with its configuration. */
    Command.Exit typeOn(LocalMachine machine, String words, String... paths)
            throws IOException, InterruptedException {
        Command command =
                cluster.inNetwork(command(words, paths, "--config=" + machine.configurationFile()));
        return type(() -> {
            Path output = newOutput();
            Process process =
                    machine.start(command, output)
                            .orElseThrow(() -> new IOException(machine + " is off"));
            return new Running(this, command, process, output, System.nanoTime());
        });
    }

    /** Types a command that must succeed. */
    void require(String words, String... paths) throws IOException, InterruptedException {
        requireSuccess(type(words, paths));
    }

    /** Runs a command that must succeed, and returns its standard output, which is not logged. */
    String read(String words) throws IOException, InterruptedException {
        Path output = newOutput();
        try {
            requireSuccess(
                    typeHere(
                            command(words, new String[0], "--dir=" + cluster.directory())
                                    .through(
                                            "sh", "-c", "exec \"$@\" >\"$0\"", output.toString())));
            return Files.readString(output);
        } finally {
            Files.delete(output);
        }
    }

    static void requireSuccess(Command.Exit exit) throws IOException {
        Retries.expect(exit.code() == 0, exit.describe());
    }

    private Command.Exit type(Line line) throws IOException, InterruptedException {
        Duration typed = context.now();
        var entered = new ArrayList<Running>();
        Line recorded =
                () -> {
                    entered.add(line.enter());
                    return entered.getLast();
                };
        Command.Exit exit = slip.isPresent() ? slip.get().type(recorded) : recorded.enter().await();
        if (entered.stream().allMatch(Running::hasFailed)) {
            context.cancelBegin(typed);
        }
        // A wrong command line or a stack trace is no refusal.
        if (exit.code() == 2 || exit.output().contains("\n\tat picocli.")) {
            throw new ScenarioFailure(exit.name() + " failed: " + exit.output());
        }
        return exit;
    }

    private Command command(String words, String[] paths, String target) throws IOException {
        return cluster.launcher()
                .command(
                        Map.of(),
                        words,
                        Stream.concat(Stream.of(paths), Stream.of(target)).toList());
    }

    private Path newOutput() throws IOException {
        return Files.createTempFile(cluster.directory().getParent(), "command-", ".out");
    }
}
