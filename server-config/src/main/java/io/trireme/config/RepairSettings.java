package io.trireme.config;

import java.time.Duration;

/**
 * Whether a server with damaged or lost store data replaces its own member.
 *
 * @param interval the minimum time between two repairs
 */
public record RepairSettings(boolean enabled, Duration interval) {
    static final RepairSettings DEFAULT = new RepairSettings(true, Duration.ofHours(1));

    static RepairSettings load(Settings settings) {
        return new RepairSettings(
                settings.flag("self-repair", DEFAULT.enabled()),
                settings.duration("self-repair-interval", DEFAULT.interval()));
    }
}
