package io.trireme.node.linux;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** A runner of programs. Arguments are passed as they are, never through a shell. */
public final class Commands {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
    private static final int MESSAGE_CHARS_MAX = 2000;

    /** PIPE_BUF: a write of this size to an empty pipe is atomic and does not block. */
    private static final int ATOMIC_PIPE_BYTES = 4096;

    private final List<String> prefix;
    private final Map<String, String> environment;
    private final int outputBytesMax;

    /** The exit code and the output of a program that ran to its end. */
    public record Result(int exitCode, String stdout, String stderr) {}

    /** Runs programs in the namespaces of this process. */
    public Commands() {
        this(List.of());
    }

    /** Runs programs through a wrapper, such as {@code nsenter --net=FILE}. */
    public Commands(List<String> prefix) {
        this(prefix, Map.of(), Integer.MAX_VALUE);
    }

    /**
     * @param environment is added to that of this process
     * @param outputBytesMax the size at which each output stream is cut off and closed
     */
    public Commands(List<String> prefix, Map<String, String> environment, int outputBytesMax) {
        this.prefix = List.copyOf(prefix);
        this.environment = Map.copyOf(environment);
        this.outputBytesMax = outputBytesMax;
    }

    /** Runs a program without input for at most 30 seconds, and returns its standard output. */
    public String run(String... argv) throws InterruptedException {
        return run(List.of(argv), "");
    }

    /** Runs a program for at most 30 seconds, and returns its standard output. */
    public String run(List<String> argv, String stdin) throws InterruptedException {
        return run(argv, stdin, DEFAULT_TIMEOUT);
    }

    /**
     * Runs a program and returns its standard output.
     *
     * @throws CommandException also if the exit code is not zero
     */
    public String run(List<String> argv, String stdin, Duration timeout)
            throws InterruptedException {
        Result result = execute(argv, stdin, timeout);
        if (result.exitCode() != 0) {
            throw failure(argv, result);
        }
        return result.stdout();
    }

    /**
     * Runs a program whose exit code the caller interprets.
     *
     * @throws CommandException if it cannot be started, or was killed at the timeout
     */
    public Result execute(List<String> argv, String stdin, Duration timeout)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        Process process = start(argv, stdin.getBytes(UTF_8));
        try {
            Future<String> stdout = inBackground(() -> read(process.getInputStream()));
            Future<String> stderr = inBackground(() -> read(process.getErrorStream()));
            if (!process.waitFor(timeout)) {
                throw new TimeoutException();
            }
            return new Result(
                    process.exitValue(), await(stdout, deadline), await(stderr, deadline));
        } catch (TimeoutException e) {
            throw new CommandException(
                    String.join(" ", argv) + " did not finish within " + timeout.toMillis() + " ms",
                    e);
        } catch (ExecutionException e) {
            throw new CommandException("cannot read the output of " + argv.getFirst(), e);
        } finally {
            process.toHandle().destroyForcibly();
        }
    }

    /**
     * Starts a program that reads commands, and returns once it has responded to the first ones.
     * Its input stays open, so it runs until the caller destroys it or this process ends.
     *
     * @param reply the beginning of the expected line of output
     * @throws CommandException if the program reports an error first, or takes 30 seconds
     */
    Process startSession(List<String> argv, String input, String reply)
            throws InterruptedException {
        Process process = start(builder(argv).redirectErrorStream(true));
        boolean started = false;
        try {
            var _ =
                    inBackground(() -> {
                        process.outputWriter(UTF_8).append(input).flush();
                        return null;
                    });
            Future<String> response =
                    inBackground(() ->
                            process.inputReader(UTF_8)
                                    .lines()
                                    .filter(line ->
                                            line.startsWith(reply) || line.contains("Error"))
                                    .findFirst()
                                    .orElse("it has exited"));
            String line = await(response, System.nanoTime() + DEFAULT_TIMEOUT.toNanos());
            started = line.startsWith(reply);
            if (!started) {
                throw new CommandException(String.join(" ", argv) + ": " + line);
            }
            return process;
        } catch (TimeoutException | ExecutionException e) {
            throw new CommandException(String.join(" ", argv) + " did not respond", e);
        } finally {
            if (!started) {
                process.toHandle().destroyForcibly();
            }
        }
    }

    /** The exception for a result that the caller of {@link #execute} does not accept. */
    public static CommandException failure(List<String> argv, Result result) {
        String stderr = result.stderr().strip();
        return new CommandException(
                "%s exited with code %d: %s"
                        .formatted(
                                String.join(" ", argv),
                                result.exitCode(),
                                stderr.substring(0, Math.min(stderr.length(), MESSAGE_CHARS_MAX))));
    }

    /**
     * Gives the program all of its input or none, even if this process is killed. Half of an
     * nftables script can be a valid script that flushes a table and does not fill it again.
     */
    private Process start(List<String> argv, byte[] stdin) {
        ProcessBuilder builder = builder(argv);
        if (stdin.length <= ATOMIC_PIPE_BYTES) {
            Process process = start(builder);
            write(process.getOutputStream(), stdin);
            return process;
        }
        try {
            return startFromFile(builder, stdin, Path.of(System.getProperty("java.io.tmpdir")));
        } catch (IOException first) {
            // Rules must be repaired on a node whose disk is full or read-only.
            try {
                return startFromFile(builder, stdin, Path.of("/dev/shm"));
            } catch (IOException e) {
                e.addSuppressed(first);
                throw new CommandException(
                        "cannot store the input of " + argv.getFirst() + " in a temporary file", e);
            }
        }
    }

    private ProcessBuilder builder(List<String> argv) {
        var builder = new ProcessBuilder(Stream.concat(prefix.stream(), argv.stream()).toList());
        // Callers match error messages, so these must not be translated.
        builder.environment().put("LC_ALL", "C");
        builder.environment().putAll(environment);
        return builder;
    }

    private static Process startFromFile(ProcessBuilder builder, byte[] stdin, Path directory)
            throws IOException {
        Path file = Files.createTempFile(directory, "trireme-stdin-", "");
        try {
            return start(builder.redirectInput(Files.write(file, stdin).toFile()));
        } finally {
            Files.delete(file);
        }
    }

    private static Process start(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException e) {
            throw new CommandException(
                    "cannot run "
                            + builder.command().getFirst()
                            + (String.valueOf(e.getMessage()).matches("(?s).*error(=|: )2\\b.*")
                                    ? "; is it installed and on the PATH?"
                                    : ": " + e.getMessage()),
                    e);
        }
    }

    /** Uses a platform thread, because a process's pipe would pin a virtual thread's carrier. */
    private static <T> Future<T> inBackground(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().name("command-pipe").daemon().start(task);
        return task;
    }

    private static <T> T await(Future<T> future, long deadline)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private String read(InputStream stream) throws IOException {
        try (stream) {
            return new String(stream.readNBytes(outputBytesMax), UTF_8);
        }
    }

    private static void write(OutputStream pipe, byte[] bytes) {
        try (pipe) {
            pipe.write(bytes);
        } catch (IOException _) {
            // The program has already exited. Its exit code and message say why.
        }
    }
}
