package io.trireme.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The {@code audit-*} keys. A limit of zero means no limit.
 *
 * @param log empty if no file is written; {@code -} for standard output
 * @param explicitLog whether {@code audit-log-path} was configured
 */
public record AuditSettings(
        Optional<Path> policyFile,
        Optional<Path> log,
        boolean explicitLog,
        int logMegabytesMax,
        int logBackupsMax,
        int logDaysMax,
        boolean logCompress,
        Optional<Path> webhookConfig,
        int webhookBatchSize,
        Duration webhookBatchWait,
        Duration webhookInitialBackoff) {
    private static final int LIMIT_MAX = 1_000_000;
    private static final Duration WAIT_MIN = Duration.ofMillis(1);

    static final AuditSettings OFF =
            new AuditSettings(
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    50,
                    4,
                    0,
                    false,
                    Optional.empty(),
                    400,
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(10));

    static AuditSettings load(Settings settings) {
        return new AuditSettings(
                settings.findPath("audit-policy-file"),
                log(settings),
                settings.findText("audit-log-path").isPresent(),
                settings.number("audit-log-maxsize", OFF.logMegabytesMax, 0, LIMIT_MAX),
                settings.number("audit-log-maxbackup", OFF.logBackupsMax, 0, LIMIT_MAX),
                settings.number("audit-log-maxage", OFF.logDaysMax, 0, 36_500),
                settings.flag("audit-log-compress"),
                settings.findPath("audit-webhook-config-file"),
                settings.number("audit-webhook-batch-max-size", OFF.webhookBatchSize, 1, 10_000),
                settings.duration(
                        "audit-webhook-batch-max-wait",
                        OFF.webhookBatchWait,
                        WAIT_MIN,
                        Duration.ofHours(1)),
                settings.duration(
                        "audit-webhook-initial-backoff",
                        OFF.webhookInitialBackoff,
                        WAIT_MIN,
                        Duration.ofMinutes(1)));
    }

    /**
     * The store owns every file in data-dir, so the default is beside it. It has the server's name,
     * because several data directories may share a parent.
     */
    private static Optional<Path> log(Settings settings) {
        Path data = settings.requirePath("data-dir").toAbsolutePath().normalize();
        var configured = settings.findText("audit-log-path");
        if (configured.isEmpty()) {
            String name = settings.requireText("name").replace('/', '_');
            return Optional.of(data.resolveSibling("audit").resolve(name + ".log"))
                    .filter(file -> !file.startsWith(data));
        }
        if (configured.get().equals("none")) {
            return Optional.empty();
        }
        Path file = settings.requirePath("audit-log-path");
        if (!configured.get().equals("-") && file.toAbsolutePath().normalize().startsWith(data)) {
            throw new ConfigException("audit-log-path " + file + " must lie outside data-dir");
        }
        return Optional.of(configured.get().equals("-") ? Path.of("-") : file);
    }
}
