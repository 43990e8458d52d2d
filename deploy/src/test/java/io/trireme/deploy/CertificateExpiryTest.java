package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.ClusterPki;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

final class CertificateExpiryTest {
    private static final Instant MADE = Instant.parse("2026-11-24T12:00:00Z");

    @TempDir private Path folder;
    private ServerConfig config;

    @BeforeEach
    void configure() throws IOException {
        ClusterPki.openOrCreate(folder, MADE).issueServer("s", List.of("192.0.2.11"));
        Path file = folder.resolve("server.yaml");
        Files.writeString(
                file,
                """
                name: s
                cluster-id: 6f3c1f6e-4f6e-4c0e-9d2f-3d6a3f1f7a11
                data-dir: /nowhere
                pki-dir: %s
                members:
                  s: 192.0.2.11:2380
                api-bind: 192.0.2.11:6443
                etcd-bind: 127.0.0.1:2379
                """
                        .formatted(folder));
        config = ServerConfig.load(file, List.of());
    }

    private Set<String> soon(Duration age) throws IOException {
        try (var ends = CertificateExpiry.watch(config, () -> MADE.plus(age))) {
            return ends.soon().keySet();
        }
    }

    @Test
    void certificatesThatEndWithinThirtyDaysAreNamed() throws IOException {
        assertEquals(Set.of(), soon(Duration.ofDays(334)));
        assertEquals(
                Set.of(
                        "s-apiserver.crt",
                        "s-etcd.crt",
                        "s-front-proxy.crt",
                        "s-kubelet-client.crt",
                        "s-raft.crt"),
                soon(Duration.ofDays(336)));
    }

    @Test
    void theEndOfEachFileIsAMetric() throws IOException {
        try (var ends = CertificateExpiry.watch(config, () -> MADE)) {
            String text =
                    PrometheusText.of(new LabelledMetrics(), new MetricRegistry(), List.of(ends));
            String name = "\ntrireme_certificate_expiration_timestamp_seconds{file=";
            long end = MADE.plus(Duration.ofDays(365)).getEpochSecond();
            assertTrue(text.contains(name + "\"s-apiserver.crt\"} " + end + "\n"), text);
            assertTrue(text.contains(name + "\"raft-ca.crt\"} "), text);
        }
    }
}
