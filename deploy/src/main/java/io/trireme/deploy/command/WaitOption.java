package io.trireme.deploy.command;

import io.trireme.config.wait.Wait;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;

/** The option {@code --wait} of a command that begins work which the servers finish. */
public final class WaitOption {

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "10m",
            converter = Converter.class,
            description = "how long to wait for the servers to finish (default: ${DEFAULT-VALUE})")
    private Duration limit;

    /** Reads a duration as {@code --timeout} does. Zero means one check without a wait. */
    public static final class Converter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return text.matches("0+(ms|s|m|h)?")
                    ? Duration.ZERO
                    : new TimeoutOption.Converter().convert(text);
        }
    }

    /**
     * @param work such as {@code purge}
     * @param command the one whose {@code status} shows the progress
     * @param poll fails until the work has finished
     */
    public <T> T until(String work, String command, Wait.Attempt<T, IOException> poll)
            throws IOException, InterruptedException {
        try {
            return Wait.upTo(limit).retry(poll, IOException.class::isInstance);
        } catch (IOException e) {
            throw new IOException(
                    "the %s has not finished (%s); the servers continue it, see trireme %s status"
                            .formatted(work, e.getMessage(), command),
                    e);
        }
    }
}
