package io.trireme.deploy;

import static java.util.Objects.requireNonNull;

import io.trireme.api.pem.Pem;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.CertificateAuthority;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tells when the certificates end that this server uses: as a metric, and in the log, once a day
 * from when {@code trireme pki} makes new ones. They are those of its start, as new files count
 * from the next one.
 */
final class CertificateExpiry implements MetricSource, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CertificateExpiry.class);
    private static final String METRIC = "trireme_certificate_expiration_timestamp_seconds";
    private static final Duration PAUSE = Duration.ofDays(1);

    private final SortedMap<String, Instant> ends;
    private final InstantSource clock;
    private final Thread thread;

    private CertificateExpiry(SortedMap<String, Instant> ends, InstantSource clock) {
        this.ends = Collections.unmodifiableSortedMap(ends);
        this.clock = requireNonNull(clock, "clock");
        this.thread = Thread.ofVirtual().name("certificate-ends").unstarted(this::run);
    }

    /** Reads the files of a server, whose certificates were found right, and begins to warn. */
    static CertificateExpiry watch(ServerConfig config, InstantSource clock) throws IOException {
        var ends = new TreeMap<String, Instant>();
        for (var shown : config.certificates()) {
            for (Path file : List.of(shown.authority(), shown.certificate())) {
                ends.put(file.getFileName().toString(), end(file));
            }
        }
        var watched = new CertificateExpiry(ends, clock);
        watched.thread.start();
        return watched;
    }

    /** Of several certificates in a file, the first that ends. */
    private static Instant end(Path file) throws IOException {
        return Pem.certificates(Files.readAllBytes(file)).stream()
                .map(X509Certificate::getNotAfter)
                .min(Comparator.naturalOrder())
                .orElseThrow()
                .toInstant();
    }

    /** The files whose certificates have ended, or will before long. */
    SortedMap<String, Instant> soon() {
        Instant limit = clock.instant().plus(CertificateAuthority.RENEWAL_LEAD);
        var soon = new TreeMap<>(ends);
        soon.values().removeIf(end -> end.isAfter(limit));
        return soon;
    }

    @Override
    public void print(PrometheusText text) {
        text.head(
                METRIC,
                "Expiry time of a certificate that this server loaded from a file.",
                "gauge");
        ends.forEach(
                (file, end) ->
                        text.sample(
                                METRIC,
                                List.of("file"),
                                List.of(file),
                                (double) end.getEpochSecond()));
    }

    private void run() {
        try {
            while (true) {
                soon().forEach(
                                (file, end) ->
                                        log.atWarn()
                                                .addKeyValue("file", file)
                                                .addKeyValue("end", end)
                                                .log(
                                                        "certificate expires soon; issue a new one with `trireme pki`, copy"
                                                                + " it here and restart the server"));
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
