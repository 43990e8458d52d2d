package io.trireme.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;

/**
 * The settings of scheduled backups.
 *
 * @param explicit whether {@code backup-dir} was configured; the default is used only if writable
 * @param interval zero if scheduled backups are off
 * @param retention the number of this server's backups to keep
 * @param clusterSettings the configured keys that are the same on all servers, with their values as
 *     {@code --key=value} takes them; they are sealed beside each backup
 * @param fileSettings likewise the keys that name files
 */
public record BackupSettings(
        Path directory,
        boolean explicit,
        Duration interval,
        int retention,
        SortedMap<String, String> clusterSettings,
        SortedMap<String, String> fileSettings,
        ArchiveSettings archive) {
    /** The notice of a restore without these, because its cluster starts and seems complete. */
    public static final String NOT_RESTORED =
            "this restore has no audit policy, audit webhook, OIDC, token, authorization or scheduler"
                    + " files, except those of `trireme config set`, and no --tls-san names; if the old cluster used others, set them again";

    private static final Duration INTERVAL_DEFAULT = Duration.ofHours(6);

    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofDays(365);
    private static final int RETENTION_DEFAULT = 8;
    private static final int RETENTION_MAX = 10_000;

    /** Whether the directory was configured, or the default one can be written. */
    public boolean hasDirectory() {
        return explicit
                || Files.isWritable(Files.exists(directory) ? directory : directory.getParent());
    }

    static BackupSettings load(Settings settings) {
        Path data = settings.requirePath("data-dir").toAbsolutePath().normalize();
        boolean explicit = settings.findText("backup-dir").isPresent();
        Path directory =
                explicit
                        ? settings.requirePath("backup-dir").toAbsolutePath().normalize()
                        : data.resolveSibling("backups");
        if (explicit && directory.startsWith(data)) {
            throw new ConfigException("backup-dir " + directory + " must lie outside data-dir");
        }
        boolean off =
                settings.findText("backup-interval")
                                .filter(text -> text.matches("0[hms]?"))
                                .isPresent()
                        || directory.equals(data);
        var archive = ArchiveSettings.load(settings);
        SortedMap<String, String> files = settings.asArguments();
        files.keySet().removeIf(key -> !ConfigKeys.namesFile(key));
        SortedMap<String, String> shared = settings.asArguments();
        shared.keySet()
                .removeIf(key -> !ConfigKeys.isClusterWide(key) || ConfigKeys.namesFile(key));
        return new BackupSettings(
                directory,
                explicit,
                off
                        ? Duration.ZERO
                        : settings.duration(
                                "backup-interval", INTERVAL_DEFAULT, INTERVAL_MIN, INTERVAL_MAX),
                settings.number("backup-retention", RETENTION_DEFAULT, 1, RETENTION_MAX),
                Collections.unmodifiableSortedMap(shared),
                Collections.unmodifiableSortedMap(files),
                directory.equals(data) ? archive.off() : archive);
    }
}
