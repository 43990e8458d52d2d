package io.trireme.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Whether the built-in scheduler runs, and with which policy. Equal on all servers, since each may
 * become its leader.
 *
 * @param file a KubeSchedulerConfiguration; empty for the default profile
 */
public record SchedulerSettings(boolean enabled, Optional<Path> file) {

    public SchedulerSettings {
        if (!enabled && file.isPresent()) {
            throw new ConfigException(
                    "scheduler-config has no effect with disable-scheduler: true; remove one of them");
        }
    }

    static SchedulerSettings load(Settings settings) {
        return new SchedulerSettings(
                !settings.flag("disable-scheduler"), settings.findPath("scheduler-config"));
    }
}
