package io.trireme.server;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The readiness of a starting server. While the server is not ready it reports the failing checks,
 * first after ten seconds and then every minute. Polled by one thread.
 */
final class StartupReadiness implements BooleanSupplier {
    private static final Logger log = LoggerFactory.getLogger(StartupReadiness.class);
    private static final Duration FIRST_REPORT = Duration.ofSeconds(10);
    private static final Duration REPORT_PERIOD = Duration.ofMinutes(1);

    private final Supplier<Map<String, String>> failingChecks;
    private final LongSupplier nanoTime;
    private final Consumer<Map<String, String>> report;
    private long nextReportNanos;

    StartupReadiness(
            Supplier<Map<String, String>> failingChecks,
            LongSupplier nanoTime,
            Consumer<Map<String, String>> report) {
        this.failingChecks = failingChecks;
        this.nanoTime = nanoTime;
        this.report = report;
        nextReportNanos = nanoTime.getAsLong() + FIRST_REPORT.toNanos();
    }

    /** An instance that reports to the log. */
    static StartupReadiness logged(Supplier<Map<String, String>> failingChecks) {
        return new StartupReadiness(
                failingChecks,
                System::nanoTime,
                failing ->
                        log.atWarn().addKeyValue("checks", failing).log("server is not ready yet"));
    }

    @Override
    public boolean getAsBoolean() {
        var failing = failingChecks.get();
        long now = nanoTime.getAsLong();
        if (!failing.isEmpty() && now - nextReportNanos >= 0) {
            nextReportNanos = now + REPORT_PERIOD.toNanos();
            report.accept(failing);
        }
        return failing.isEmpty();
    }
}
