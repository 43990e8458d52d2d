package io.trireme.config;

import java.time.Duration;
import java.util.Optional;

/**
 * When an upgraded cluster raises its version without {@code trireme upgrade finish}.
 *
 * @param finishAfter how long this server must have run first; empty for never
 */
public record UpgradeSettings(Optional<Duration> finishAfter) {
    private static final String KEY = "upgrade-finish-after";
    private static final Duration DELAY = Duration.ofMinutes(10);

    static UpgradeSettings load(Settings settings) {
        if (settings.findText(KEY).filter("never"::equals).isPresent()) {
            return new UpgradeSettings(Optional.empty());
        }
        try {
            return new UpgradeSettings(Optional.of(settings.duration(KEY, DELAY)));
        } catch (ConfigException e) {
            throw new ConfigException(e.getMessage() + ", or never");
        }
    }
}
