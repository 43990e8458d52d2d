package io.trireme.deploy.command;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

import java.time.Duration;
import java.util.Optional;

/** The value of a {@code --ttl} option. */
public final class Lifetime {
    private Lifetime() {}

    /** Empty for {@code 0}, which means no expiry. */
    public static Optional<Duration> parse(CommandSpec spec, String ttl) {
        if (!ttl.matches("0|(?=.)([1-9][0-9]{0,5}h)?([1-9][0-9]{0,5}m)?([1-9][0-9]{0,5}s)?")) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--ttl is \"" + ttl + "\", but must be like 90s, 30m or 24h, or 0");
        }
        return ttl.equals("0") ? Optional.empty() : Optional.of(Duration.parse("PT" + ttl));
    }
}
