package io.trireme.apiserver.audit;

import static io.trireme.apiserver.TestWaits.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.http.ServerStartException;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.apiserver.upstream.MockEndpoint;
import io.trireme.apiserver.upstream.MockEndpoint.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

class AuditorTest {
    private static final Instant NOW = Instant.parse("2030-01-02T03:04:05.000006Z");

    @TempDir Path directory;
    private final LabelledMetrics metrics = new LabelledMetrics();

    private Auditor open(Optional<AuditConfig.Log> log, Optional<AuditConfig.Webhook> webhook) {
        var auditor =
                Auditor.open(new AuditConfig(Optional.empty(), log, webhook), metrics, () -> NOW);
        auditor.start();
        return auditor;
    }

    private static Optional<AuditConfig.Log> log(Path file) {
        return Optional.of(new AuditConfig.Log(file, 0, 0, Duration.ZERO, false, 0));
    }

    private Optional<AuditConfig.Webhook> webhook(MockEndpoint mock, int batchSize)
            throws IOException {
        return Optional.of(
                new AuditConfig.Webhook(
                        mock.writeKubeconfig(directory, "{}"),
                        batchSize,
                        Duration.ofHours(1),
                        Duration.ofMillis(1)));
    }

    private static RequestAudit begin(Auditor auditor, String id) {
        var request =
                AuditPolicyTest.request("PUT", "/apis/apps/v1/namespaces/n/deployments/ü d/scale");
        var audit = auditor.begin(id, request, RequestInfo.of(request));
        audit.authenticated(User.of("joe", "dev"));
        return audit;
    }

    private static void finish(RequestAudit audit, int code) {
        var _ = audit.responding(new ApiReply.Full(code, HttpHeaders.EMPTY, new byte[0]));
        audit.complete();
    }

    private long metric(String sample) {
        return PrometheusText.of(metrics, new MetricRegistry(), List.of())
                .lines()
                .filter(line -> line.startsWith(sample + " "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(sample.length() + 1)))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void closeWritesQueuedEventsInKubernetesFormat() throws IOException {
        Path file = directory.resolve("audit.log");
        try (var auditor = open(log(file), Optional.empty())) {
            var audit = begin(auditor, "id");
            audit.annotations().put("a/b", "first");
            audit.annotations().put("a/b", "second");
            audit.annotations().putWithBody("a/patch", () -> "data");
            audit.panicked();
            finish(audit, 500);
        }

        assertEquals(
                """
                {"kind":"Event","apiVersion":"audit.k8s.io/v1","level":"Metadata","auditID":"id",\
                "stage":"Panic","requestURI":"/apis/apps/v1/namespaces/n/deployments/%C3%BC%20d/scale",\
                "verb":"update","user":{"username":"joe","groups":["dev"]},"sourceIPs":["127.0.0.1"],\
                "objectRef":{"resource":"deployments","namespace":"n","name":"ü d","apiGroup":"apps",\
                "apiVersion":"v1","subresource":"scale"},"responseStatus":{"metadata":{},"code":500},\
                "requestReceivedTimestamp":"2030-01-02T03:04:05.000006Z",\
                "stageTimestamp":"2030-01-02T03:04:05.000006Z","annotations":{"a/b":"first"}}
                """,
                Files.readString(file));
    }

    @Test
    void webhookGetsBatchesAndFailedOnesAgain() throws IOException {
        try (var mock = new MockEndpoint()) {
            mock.respondWith(_ -> new Response(mock.calls.size() == 1 ? 503 : 200, "{}"));
            try (var auditor = open(Optional.empty(), webhook(mock, 2))) {
                Stream.of("1", "2", "3", "4").forEach(id -> finish(begin(auditor, id), 200));
                await().until(() -> mock.calls.size() == 3);
            }

            var lists =
                    mock.calls.stream()
                            .map(call -> Json.parse(call.body().getBytes(UTF_8)))
                            .toList();
            assertEquals("EventList", lists.getFirst().path("kind").asString());
            assertEquals(
                    List.of(List.of("1", "2"), List.of("1", "2"), List.of("3", "4")),
                    lists.stream().map(list -> list.findValuesAsString("auditID")).toList());
            assertEquals(0, metric("apiserver_audit_error_total{plugin=\"webhook\"}"));
        }
    }

    @Test
    void hangingWebhookDropsEventsAndBlocksNeitherRequestsNorTheLog() throws IOException {
        Path file = directory.resolve("audit.log");
        var release = new CountDownLatch(1);
        try (var mock = new MockEndpoint();
                var auditor = open(log(file), webhook(mock, 400))) {
            mock.respondWith(_ -> {
                release.await();
                return new Response(403, "no");
            });
            String large = "x".repeat(200 << 10);
            for (int round = 1; round <= 2; round++) {
                for (int i = 0; i < 55; i++) {
                    var audit = begin(auditor, "id");
                    audit.annotations().put("a/b", large);
                    finish(audit, 200);
                }
                long written = 55L * round * large.length();
                await().until(() -> Files.size(file) > written);
            }

            long overflow = metric("apiserver_audit_error_total{plugin=\"buffered\"}");
            assertTrue(overflow > 0 && overflow < 55, () -> "dropped " + overflow);
            assertEquals(110, metric("apiserver_audit_event_total"));
            release.countDown();
            await().until(() -> metric("apiserver_audit_error_total{plugin=\"webhook\"}") > 0);
        }
    }

    @Test
    void unwritableLogStopsTheStartAndLaterFailuresAreCounted() throws IOException {
        assertThrows(ServerStartException.class, () -> open(log(directory), Optional.empty()));

        Path file = directory.resolve("audit.log");
        try (var auditor =
                Auditor.open(
                        new AuditConfig(Optional.empty(), log(file), Optional.empty()),
                        metrics,
                        () -> NOW)) {
            auditor.start();
            Files.delete(file);
            Files.createDirectory(file);
            finish(begin(auditor, "lost"), 200);
            await().until(() -> metric("apiserver_audit_error_total{plugin=\"log\"}") == 1);
            Files.delete(file);
            finish(begin(auditor, "kept"), 200);
        }
        assertTrue(Files.readString(file).contains("\"auditID\":\"kept\""));
    }
}
