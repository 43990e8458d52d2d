package io.trireme.config;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings of the archive.
 *
 * @param retention how far back a server's own archive reaches; zero if the archive is off
 * @param sizeBytesMax the limit of a server's own archive
 * @param uploadInterval the pause between uploads; the default keeps the loss within 5 s
 * @param rehearsalInterval zero if rehearsals are off
 */
public record ArchiveSettings(
        Duration retention,
        long sizeBytesMax,
        Optional<ArchiveUrl> offSite,
        Duration offSiteRetention,
        Duration uploadInterval,
        Duration rehearsalInterval) {
    private static final ArchiveSettings OFF =
            new ArchiveSettings(
                    Duration.ZERO,
                    0,
                    Optional.empty(),
                    Duration.ZERO,
                    Duration.ZERO,
                    Duration.ZERO);

    private static final Duration MIN = Duration.ofSeconds(1);
    private static final Duration MAX = Duration.ofDays(3650);
    private static final Duration UPLOAD_INTERVAL = Duration.ofMillis(1500);

    static ArchiveSettings load(Settings settings) {
        long sizeBytesDefault = Math.max(4L << 30, 2 * SpaceSettings.load(settings).quotaBytes());
        var loaded =
                new ArchiveSettings(
                        durationOrOff(settings, "archive-retention"),
                        settings.bytesWithDerivedDefault(
                                "archive-max-bytes", sizeBytesDefault, 1L << 20, 1L << 50),
                        settings.findText("archive-url")
                                .filter(url -> !url.isBlank())
                                .map(ArchiveUrl::ofSetting),
                        settings.duration("archive-url-retention", Duration.ofDays(7), MIN, MAX),
                        settings.duration(
                                "archive-upload-interval",
                                UPLOAD_INTERVAL,
                                Duration.ofMillis(250),
                                Duration.ofMinutes(2)),
                        durationOrOff(settings, "archive-rehearsal-interval"));
        return loaded.isOn() ? loaded : loaded.off();
    }

    private static Duration durationOrOff(Settings settings, String key) {
        return settings.findText(key).filter(text -> text.matches("0[hms]?")).isPresent()
                ? Duration.ZERO
                : settings.duration(key, Duration.ofHours(24), MIN, MAX);
    }

    ArchiveSettings off() {
        if (offSite.isPresent()) {
            throw new ConfigException(
                    "archive-url needs the archive: set archive-retention above 0, and backup-dir to a directory outside data-dir");
        }
        return OFF;
    }

    public boolean isOn() {
        return retention.isPositive();
    }
}
