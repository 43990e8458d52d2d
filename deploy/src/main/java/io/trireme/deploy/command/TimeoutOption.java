package io.trireme.deploy.command;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The option {@code --timeout} of a command that calls a server. */
final class TimeoutOption {
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = Converter.class,
            description = "how long to wait for each response, such as 30s or 2m")
    private Duration timeout;

    Duration orElse(Duration preset) {
        return timeout == null ? preset : timeout;
    }

    /** Reads a positive duration; a bare number is seconds. */
    static final class Converter implements ITypeConverter<Duration> {
        private static final Pattern FORM = Pattern.compile("([1-9][0-9]{0,5})(ms|s|m|h|)");

        @Override
        public Duration convert(String text) {
            Matcher match = FORM.matcher(text);
            if (!match.matches()) {
                throw new TypeConversionException(
                        "'" + text + "' is not a positive duration such as 500ms, 30s or 2m");
            }
            long amount = Long.parseLong(match.group(1));
            return switch (match.group(2)) {
                case "ms" -> Duration.ofMillis(amount);
                case "m" -> Duration.ofMinutes(amount);
                case "h" -> Duration.ofHours(amount);
                default -> Duration.ofSeconds(amount);
            };
        }
    }
}
