package io.trireme.serving.http;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.ApiRequest;
import io.trireme.common.overload.LoadShedder;
import io.trireme.common.overload.LoadShedder.Ticket;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Requests whose flow is at its limit. Those that the test holds fill it. */
final class HeldRequestsIT {
    @TempDir Path folder;
    private Wire wire;
    private final AtomicInteger shed = new AtomicInteger();
    private final LoadShedder shedder = new LoadShedder(() -> 0, shed::incrementAndGet);
    private final List<Ticket> running =
            Stream.generate(() -> shedder.enter("flow", 0)).limit(17).toList();
    private final CompletableFuture<Ticket> entered = new CompletableFuture<>();
    private final AtomicInteger handled = new AtomicInteger();
    private volatile Duration hold = Duration.ofHours(1);

    @BeforeEach
    void open() {
        running.getLast().abandon();
        running.getLast().close();
        wire = new Wire(folder);
        wire.serve(
                Wire.LIMITS.toBuilder().drainMax(Duration.ofHours(1)).build(),
                new RequestHandler() {
                    @Override
                    public Optional<Place> enter(ApiRequest request) {
                        entered.complete(shedder.enter("flow", 0));
                        return Optional.of(new Place(entered.join(), hold.toNanos()));
                    }

                    @Override
                    public void handle(ApiRequest request, Target target)
                            throws IOException, InterruptedException {
                        handled.incrementAndGet();
                        boolean dropped = LoadShedder.findCurrent().orElseThrow().shedIfAbandoned();
                        target.send(Wire.ok((dropped ? "shed" : "served").getBytes(UTF_8)));
                    }
                });
    }

    @AfterEach
    void close() {
        wire.close();
    }

    private CompletableFuture<HttpResponse<String>> send(HttpClient client) throws Exception {
        var response = client.sendAsync(wire.request("/").build(), BodyHandlers.ofString());
        var _ = entered.get(Wire.LIMIT.toSeconds(), TimeUnit.SECONDS);
        return response;
    }

    @ParameterizedTest
    @EnumSource
    void requestGetsItsThreadWhenAPlaceIsFreeAndFreesItsOwn(Version version) throws Exception {
        try (var client = wire.client(version)) {
            var response = send(client);
            assertFalse(entered.get().admitted().isDone());

            running.getFirst().close();

            assertEquals("served", response.get().body());
            assertTrue(
                    shedder.enter("flow", 0)
                            .admitted()
                            .get(Wire.LIMIT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    @ParameterizedTest
    @EnumSource
    void requestThatHasWaitedTooLongIsHandledAsShed(Version version) throws Exception {
        hold = Duration.ofMillis(10);
        try (var client = wire.client(version)) {
            assertEquals("shed", send(client).get().body());
        }
    }

    @ParameterizedTest
    @EnumSource
    void requestWhoseClientGivesUpEndsWithoutAThread(Version version) throws Exception {
        var client = wire.client(version);
        try {
            send(client).cancel(true);

            await().atMost(Wire.LIMIT).until(() -> shed.get() == 1);
            // A stop waits for the exchanges that have not ended.
            assertTimeoutPreemptively(Wire.LIMIT, wire.server()::close);
            assertEquals(0, handled.get());
        } finally {
            client.shutdownNow();
        }
    }
}
