package io.trireme.deploy.training;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.config.admin.Endpoint;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.server.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

final class WarmUpIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String UNREACHABLE_WEBHOOK =
"""
{"metadata": {"name": "closed"}, "webhooks": [{
  "name": "closed.example.test", "admissionReviewVersions": ["v1"], "sideEffects": "None",
  "clientConfig": {"service": {"namespace": "default", "name": "absent"}},
  "rules": [{"operations": ["*"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps", "pods"]}]}]}
""";

    @Test
    void requestsStoreNothingAndReachNeitherWebhooksNorTheAuditLog(@TempDir Path folder)
            throws Exception {
        var cluster = LocalCluster.forThisProcess(folder, 1);
        Path audit = folder.resolve("audit.log");
        var config =
                cluster.configuration(
                        cluster.layout().servers().getFirst().name(),
                        "--backup-interval=0",
                        "--archive-retention=0",
                        "--audit-log-path=" + audit);
        try (var server = Server.open(config, InstantSource.system(), new SecureRandom());
                var admin =
                        new HttpTransport(
                                HttpTransportConfig.of(
                                        List.of(config.apiAdvertise().url()),
                                        Endpoint.adminTls(cluster.pkiFolder())))) {
            var present = ApiCall.get(TrainingKind.CONFIG_MAP.path("kube-root-ca.crt"));
            await().atMost(LIMIT).ignoreExceptions().until(() -> admin.call(present).success());
            new TrainingRequests(admin).awaitServiceAccount();
            byte[] before = admin.call(present).body();
            assertEquals(
                    201,
                    admin.call(
                                    post(
                                            "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
                                            UNREACHABLE_WEBHOOK))
                            .status());
            var probe =
                    post(
                            TrainingKind.CONFIG_MAP.path() + "?dryRun=All",
                            TrainingKind.CONFIG_MAP.manifest("probe"));
            await().atMost(LIMIT).until(() -> admin.call(probe).status() == 500);

            var totals = new WarmUp(server.dryRuns()).run(List.of(true, false).iterator()::next);

            // A second create of the same name would have been rejected.
            assertEquals(new WarmUp.Totals(100, 0), totals);
            assertArrayEquals(before, admin.call(present).body());
            assertThrows(
                    IllegalArgumentException.class,
                    () ->
                            new TrainingRequests(server.dryRuns())
                                    .delete(TrainingKind.CONFIG_MAP, "kube-root-ca.crt"));
        }
        assertFalse(Files.readString(audit).contains("warm-up"));
    }

    private static ApiCall post(String path, String body) {
        return new ApiCall(
                "POST",
                path,
                new TreeMap<>(Map.of("content-type", TrainingRequests.JSON)),
                body.getBytes(UTF_8));
    }
}
