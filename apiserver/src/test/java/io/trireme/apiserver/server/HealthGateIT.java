package io.trireme.apiserver.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.store.health.Health;
import io.trireme.store.health.Symptom;
import io.trireme.store.watch.HealthFeed;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;

@Timeout(120)
final class HealthGateIT {
    private static final String PODS = "/api/v1/namespaces/a/pods";

    private ServerFixture fixture;
    private final HealthFeed health = new HealthFeed(Health.initial("s1"));

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        fixture = new ServerFixture(folder);
        fixture.server.followHealth(health);
        await().atMost(Duration.ofMinutes(1)).until(fixture.server::ready);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @EnumSource
    void unhealthyServerRejectsRequestsAndMakesItsClientsReconnect(Version version)
            throws Exception {
        try (var client = fixture.client(version)) {
            report("s1", Symptom.Kind.DISK, true);

            var rejected = get(client, PODS);
            var live = get(client, "/livez");

            assertEquals(503, rejected.statusCode());
            assertEquals(Optional.of("1"), rejected.headers().firstValue("Retry-After"));
            assertTrue(rejected.body().contains("s1 is unhealthy (a cause)"), rejected.body());
            assertEquals(200, live.statusCode());
            assertNotEquals(rejected.connectionLabel(), live.connectionLabel());
        }
    }

    @ParameterizedTest
    @EnumSource
    void unhealthyServerEndsItsWatches(Version version) throws Exception {
        try (var client = fixture.client(version);
                var watch = watch(client)) {
            report("s1", Symptom.Kind.DISK, true);

            assertEquals(-1, watch.read());
        }
    }

    @Test
    void serverThatIsCutOffEndsItsWatchesAndStillServes() throws Exception {
        try (var client = fixture.client(Version.HTTP_2);
                var watch = watch(client)) {
            report("s1", Symptom.Kind.NETWORK, false);

            assertEquals(-1, watch.read());
            assertEquals(200, get(client, "/api").statusCode());
        }
    }

    @Test
    void otherStreamsStayOpen() throws Exception {
        var closed = new CountDownLatch(1);
        try (var client = fixture.client(Version.HTTP_1_1);
                var _ = stream(client, PODS, closed);
                var watch = watch(client)) {
            report("s1", Symptom.Kind.DISK, true);

            assertEquals(-1, watch.read());
            assertEquals(200, get(client, "/livez").statusCode());
            assertEquals(1, closed.getCount());
        }
    }

    @Test
    void readyzCountsUnhealthyPeers() throws Exception {
        try (var client = fixture.client(Version.HTTP_1_1)) {
            report("s2", Symptom.Kind.NETWORK, false);

            var ready = get(client, "/readyz");

            assertEquals(200, ready.statusCode());
            assertEquals(Optional.of("1"), ready.headers().firstValue(ApiServer.UNHEALTHY_SERVERS));
        }
    }

    private void report(String member, Symptom.Kind kind, boolean othersCanServe) {
        health.publish(
                new Health(
                        "s1",
                        new TreeMap<>(Map.of(member, new Symptom(kind, "a cause"))),
                        othersCanServe));
    }

    private HttpResponse<String> get(HttpClient client, String path) throws Exception {
        return fixture.send(client, fixture.request(path, "admin-token"));
    }

    private InputStream watch(HttpClient client) throws Exception {
        return stream(client, PODS + "?watch=true", new CountDownLatch(1));
    }

    private InputStream stream(HttpClient client, String path, CountDownLatch closed)
            throws Exception {
        fixture.objects.podsReply =
                new ApiReply.Streaming(
                        200,
                        HttpHeaders.EMPTY,
                        sink -> {
                            sink.onClose(closed::countDown);
                            sink.flush();
                            closed.await();
                        });
        var request = fixture.request(path, "admin-token").build();
        var response = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
        assertEquals(200, response.statusCode());
        return response.body();
    }
}
