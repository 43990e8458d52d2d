package io.trireme.deploy.command;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;

/** The option {@code --wait} of a command that begins work which the servers finish. */
final class WaitOption {
    private static final Duration POLL = Duration.ofMillis(250);

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "10m",
            converter = TimeoutOption.Converter.class,
            description = "how long to wait for the servers to finish (default: ${DEFAULT-VALUE})")
    private Duration limit;

    /** One reading of the servers' progress. */
    interface Poll<T> {
        /**
         * @throws IOException the work has not finished, or its progress cannot be read
         */
        T requireFinished() throws IOException, InterruptedException;
    }

    /**
     * @param work such as {@code purge}
     * @param command the one whose {@code status} shows the progress
     */
    <T> T until(String work, String command, Poll<T> poll)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return poll.requireFinished();
            } catch (IOException e) {
                if (System.nanoTime() - start > limit.toNanos()) {
                    throw new IOException(
                            "the %s has not finished (%s); the servers continue it, see trireme %s status"
                                    .formatted(work, e.getMessage(), command),
                            e);
                }
            }
            Thread.sleep(POLL);
        }
    }
}
