package io.trireme.node.agent;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.trireme.common.pem.Pem;
import io.trireme.node.task.Deadline;
import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;

final class CertificateRotationTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void failingRenewalShowsInTheMetrics(@TempDir Path root) throws Exception {
        var ca = new TestPki("CN=ca");
        var issued = ca.client("CN=system:node:n");
        var credential = new Credential(List.of(issued.certificate()), issued.key());
        var clock = InstantSource.fixed(credential.notAfter().minusSeconds(30));
        var metrics = new MetricRegistry();
        try (var directory = DataDirectory.open(root)) {
            directory.write(
                    TrustStore.CA_FILE, Pem.text(List.of(ca.certificate())).getBytes(UTF_8));
            var join =
                    new JoinConfig(
                            List.of(URI.create("https://127.0.0.1:1")),
                            Optional.empty(),
                            Optional::empty,
                            LIMIT);
            var trust = TrustStore.open(join, directory, Deadline.in(LIMIT));
            try (var rotation =
                    new CertificateRotation(
                            NodeCertificate.client("n"), directory, trust, clock, new Random(1))) {
                rotation.register(metrics);
                var ttl = metrics.getGauges().get("kubelet_certificate_manager_client_ttl_seconds");
                assertEquals(Double.POSITIVE_INFINITY, ttl.getValue());

                rotation.start(
                        Optional.of(credential),
                        _ -> {
                            throw new IOException("no server");
                        },
                        _ -> {});

                var errors =
                        metrics.counter(
                                "kubelet_certificate_manager_client_expiration_renew_errors");
                await().atMost(LIMIT).until(() -> errors.getCount() > 0);
                assertEquals(30.0, ttl.getValue());
            }
        }
    }
}
