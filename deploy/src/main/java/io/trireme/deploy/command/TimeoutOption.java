package io.trireme.deploy.command;

import io.trireme.config.Values;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import java.time.Duration;

/** The option {@code --timeout} of a command that calls a server. */
public final class TimeoutOption {
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = Converter.class,
            description = "how long to wait for each response, such as 30s or 2m")
    private Duration timeout;

    public Duration orElse(Duration preset) {
        return timeout == null ? preset : timeout;
    }

    /** Reads a positive duration; a bare number is seconds. */
    public static final class Converter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return Values.findDuration(text.matches("[0-9]+") ? text + "s" : text)
                    .filter(duration -> duration.toMillis() > 0)
                    .orElseThrow(() ->
                            new TypeConversionException(
                                    "'"
                                            + text
                                            + "' is not a positive duration such as 500ms, 30s or 2m"));
        }
    }
}
