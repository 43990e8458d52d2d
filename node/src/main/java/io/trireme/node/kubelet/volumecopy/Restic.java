package io.trireme.node.kubelet.volumecopy;

import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The program restic, for one repository. Its URL and password are passed in the environment, which
 * other users cannot read.
 *
 * @param wrapper the programs through which it runs
 */
public record Restic(List<String> wrapper, String url, String password) {
    /** The launchers name the build that they carry. */
    private static final String PROGRAM = System.getProperty("trireme.restic", "restic");

    private static final Duration LIMIT = Duration.ofDays(7);
    private static final int OUTPUT_BYTES_MAX = 1 << 20;
    private static final int MESSAGE_CHARS_MAX = 400;

    private static final int EXIT_LOCKED = 11;

    /** Another process uses the repository, or has died less than half an hour ago. */
    public static final class LockedException extends IOException {
        private static final long serialVersionUID = 1L;

        LockedException() {
            super("the repository is locked, because it is being pruned or that was interrupted");
        }
    }

    /** Runs a command, and returns its output. Interrupting the thread kills it. */
    public String run(List<String> arguments) throws IOException, InterruptedException {
        var environment =
                Map.of(
                        "RESTIC_REPOSITORY",
                        "rest:" + url,
                        "RESTIC_PASSWORD",
                        password,
                        "NO_PROXY",
                        "*",
                        // The other cores stay free for Raft, Leases and pods.
                        "GOMAXPROCS",
                        Integer.toString(
                                Math.max(1, Runtime.getRuntime().availableProcessors() / 2)));
        // Releases before 0.17 damage some links and sparse files, and reject the last option.
        var command =
                new ArrayList<>(
                        List.of(
                                PROGRAM,
                                "--quiet",
                                "--no-cache",
                                "--option=rest.connections=2",
                                "--retry-lock=5m",
                                "--stuck-request-timeout=2m"));
        command.addAll(arguments);
        try {
            var result =
                    new Commands(wrapper, environment, OUTPUT_BYTES_MAX)
                            .execute(command, "", LIMIT);
            if (result.exitCode() == EXIT_LOCKED) {
                throw new LockedException();
            } else if (result.exitCode() != 0) {
                String reason = result.stderr().strip().replace(url, "").replaceAll("\\s+", " ");
                throw new IOException(
                        "restic %s failed: %s"
                                .formatted(
                                        arguments.getFirst(),
                                        reason.substring(
                                                Math.max(0, reason.length() - MESSAGE_CHARS_MAX))));
            }
            return result.stdout();
        } catch (CommandException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return "restic";
    }
}
