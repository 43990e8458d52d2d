package io.trireme.deploy.command.backup;

import io.trireme.config.ConfigException;
import io.trireme.protection.archive.RestoreTarget;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

import java.time.Instant;
import java.time.ZoneId;

/**
 * The value of an option that names a moment, such as {@code 2h}, {@code 14:30} or an RFC 3339
 * time.
 */
final class PastTime {
    private PastTime() {}

    static Instant parse(CommandSpec spec, String option, String text) {
        String time = text.strip().matches("[0-9][0-9a-z.]*[a-z]") ? text + " ago" : text;
        try {
            return RestoreTarget.AtTime.parse(time, Instant.now(), ZoneId.systemDefault()).time();
        } catch (ConfigException e) {
            throw new ParameterException(spec.commandLine(), option + ": " + e.getMessage(), e);
        }
    }
}
