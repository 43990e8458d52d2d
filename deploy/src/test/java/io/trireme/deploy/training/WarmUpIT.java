package io.trireme.deploy.training;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.eventually;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.deploy.TestCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

final class WarmUpIT {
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
        var cluster = TestCluster.of(folder, 1);
        Path audit = folder.resolve("audit.log");
        try (cluster) {
            var server =
                    cluster.open(
                            FIRST,
                            "--backup-interval=0",
                            "--archive-retention=0",
                            "--audit-log-path=" + audit);
            var admin = cluster.transport();
            var present = ApiCall.get(TrainingKind.CONFIG_MAP.path("kube-root-ca.crt"));
            eventually().until(() -> admin.call(present).success());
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
            patiently().until(() -> admin.call(probe).status() == 500);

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
