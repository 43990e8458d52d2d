package io.trireme.operations.certificates;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.config.pki.CertificateAuthority;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The expiry times of the certificates in use, as a metric and as warnings. */
final class CertificateExpiry implements MetricSource {
    private static final Logger log = LoggerFactory.getLogger(CertificateExpiry.class);
    private static final String METRIC = "trireme_certificate_expiration_timestamp_seconds";

    private final SortedMap<String, Instant> expiries = new ConcurrentSkipListMap<>();

    /** Records the earliest expiry among a file's certificates. */
    void set(Path file, List<X509Certificate> certificates) {
        expiries.put(
                file.getFileName().toString(),
                certificates.stream()
                        .map(certificate -> certificate.getNotAfter().toInstant())
                        .min(Comparator.naturalOrder())
                        .orElseThrow());
    }

    /** The files whose certificates have expired, or will soon. */
    SortedMap<String, Instant> soon(Instant now) {
        Instant limit = now.plus(CertificateAuthority.RENEWAL_LEAD);
        var soon = new TreeMap<>(expiries);
        soon.values().removeIf(end -> end.isAfter(limit));
        return soon;
    }

    Optional<Instant> findEarliest() {
        return expiries.values().stream().min(Comparator.naturalOrder());
    }

    void warn(Instant now) {
        for (var expiring : soon(now).entrySet()) {
            log.atWarn()
                    .addKeyValue("file", expiring.getKey())
                    .addKeyValue("end", expiring.getValue())
                    .log(
                            "certificate expires soon; issue a new one with `trireme pki` and copy it here");
        }
    }

    @Override
    public void print(PrometheusText text) {
        text.head(
                METRIC,
                "Expiry time of a certificate that this server loaded from a file.",
                "gauge");
        expiries.forEach((file, end) ->
                text.sample(METRIC, List.of("file"), List.of(file), (double) end.getEpochSecond()));
    }
}
